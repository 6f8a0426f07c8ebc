import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/** An endless job with state. */
public final class CountingJob {
    public static void main(String[] args) throws Exception {
        var job = StreamExecutionEnvironment.getExecutionEnvironment();
        var ones =
                new DataGeneratorSource<>(index -> 1L, Long.MAX_VALUE, RateLimiterStrategy.perSecond(10), Types.LONG);
        job.fromSource(ones, WatermarkStrategy.noWatermarks(), "ones")
                .keyBy(one -> one, Types.LONG)
                .reduce((sum, one) -> sum + one)
                .sinkTo(new DiscardingSink<>());
        job.execute("counting");
    }
}
