# FlinkTest adds the connect string, the folders and the REST port.
high-availability.type: zookeeper
high-availability.cluster-id: counting
execution.checkpointing.interval: 2 s

jobmanager.rpc.address: 127.0.0.1
jobmanager.bind-host: 127.0.0.1
rest.address: 127.0.0.1
rest.bind-address: 127.0.0.1
taskmanager.host: 127.0.0.1
taskmanager.bind-host: 127.0.0.1

# For a busy machine.
pekko.ask.timeout: 2 min
pekko.lookup.timeout: 2 min
pekko.tcp.timeout: 2 min
taskmanager.registration.timeout: 1 h

# Flink's start script would derive these.
taskmanager.numberOfTaskSlots: 1
taskmanager.cpu.cores: 1
taskmanager.memory.framework.heap.size: 128m
taskmanager.memory.framework.off-heap.size: 128m
taskmanager.memory.task.heap.size: 128m
taskmanager.memory.task.off-heap.size: 0m
taskmanager.memory.managed.size: 16m
taskmanager.memory.network.min: 16m
taskmanager.memory.network.max: 16m
taskmanager.memory.jvm-metaspace.size: 256m
taskmanager.memory.jvm-overhead.min: 192m
taskmanager.memory.jvm-overhead.max: 192m
