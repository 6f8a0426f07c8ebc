# The tests of Curator's client, framework and recipes. See docs/internals/testing.md#conformance.
name: curator
runner: JUNIT
prefix: org.apache.curator

parts:
  curator-framework:
    - BasicTests
    - TestRetryLoop
    - TestSessionFailRetryLoop
    - connection.TestThreadLocalRetryLoop
    - framework.client.TestBackgroundStates
    - framework.client.TestResetConnectionWithBackgroundFailure
    - framework.imps.TestBlockUntilConnected
    - framework.imps.TestCompression
    - framework.imps.TestCompressionInTransactionNew
    - framework.imps.TestCompressionInTransactionOld
    - framework.imps.TestCreate
    - framework.imps.TestCreateReturningStat
    - framework.imps.TestDelete
    - framework.imps.TestEnabledSessionExpiredState
    - framework.imps.TestEnsureContainers
    - framework.imps.TestExistsBuilder
    - framework.imps.TestFailedDeleteManager
    - framework.imps.TestFramework
    - framework.imps.TestFrameworkBackground
    - framework.imps.TestFrameworkEdges
    - framework.imps.TestMultiClient
    - framework.imps.TestNamespaceFacade
    - framework.imps.TestSetData
    - framework.imps.TestTempFramework
    - framework.imps.TestTransactionsNew
    - framework.imps.TestTransactionsOld
    - framework.imps.TestTtlNodes
    - framework.imps.TestWatcherIdentity
    - framework.imps.TestWatcherRemovalManager
    - framework.imps.TestWatchesBuilder
    - framework.schema.TestSchema
    - framework.state.TestConnectionStateManager
  curator-caches:
    - framework.recipes.cache.TestCuratorCache
    - framework.recipes.cache.TestCuratorCacheBridge
    - framework.recipes.cache.TestCuratorCacheConsistency
    - framework.recipes.cache.TestCuratorCacheEdges
    - framework.recipes.cache.TestCuratorCacheEventOrdering
    - framework.recipes.cache.TestCuratorCacheWrappers
    - framework.recipes.cache.TestNodeCache
    - framework.recipes.cache.TestPathChildrenCache
    - framework.recipes.cache.TestPathChildrenCacheEventOrdering
    - framework.recipes.cache.TestTreeCache
    - framework.recipes.cache.TestTreeCacheEventOrdering
    - framework.recipes.cache.TestTreeCacheIteratorAndSize
    - framework.recipes.cache.TestTreeCacheRandomTree
    - framework.recipes.cache.TestWrappedNodeCache
  curator-recipes:
    - framework.recipes.atomic.TestCachedAtomicCounter
    - framework.recipes.atomic.TestDistributedAtomicLong
    - framework.recipes.barriers.TestDistributedBarrier
    - framework.recipes.barriers.TestDistributedDoubleBarrier
    - framework.recipes.leader.TestLeaderAcls
    - framework.recipes.leader.TestLeaderLatch
    - framework.recipes.leader.TestLeaderSelector
    - framework.recipes.leader.TestLeaderSelectorParticipants
    - framework.recipes.leader.TestLeaderSelectorWithExecutor
    - framework.recipes.locks.TestInterProcessMultiMutex
    - framework.recipes.locks.TestInterProcessMutex
    - framework.recipes.locks.TestInterProcessReadWriteLock
    - framework.recipes.locks.TestInterProcessSemaphore
    - framework.recipes.locks.TestInterProcessSemaphoreMutex
    - framework.recipes.locks.TestLockACLs
    - framework.recipes.locks.TestLockInternals
    - framework.recipes.nodes.TestGroupMember
    - framework.recipes.nodes.TestPersistentEphemeralNode
    - framework.recipes.nodes.TestPersistentEphemeralNodeListener
    - framework.recipes.nodes.TestPersistentNode
    - framework.recipes.nodes.TestPersistentTtlNode
    - framework.recipes.queue.TestBoundedDistributedQueue
    - framework.recipes.queue.TestDistributedDelayQueue
    - framework.recipes.queue.TestDistributedIdQueue
    - framework.recipes.queue.TestDistributedPriorityQueue
    - framework.recipes.queue.TestDistributedQueue
    - framework.recipes.queue.TestQueueSharder
    - framework.recipes.queue.TestSimpleDistributedQueue
    - framework.recipes.shared.TestSharedCount
    - framework.recipes.watch.TestPersistentWatcher
  curator-ensembles:
    - framework.ensemble.TestEnsembleProvider
    - framework.imps.TestReadOnly
    - framework.imps.TestReconfiguration
    - framework.imps.TestWithCluster
    - framework.recipes.cache.TestPathChildrenCacheInCluster
    - framework.recipes.leader.TestLeaderLatchCluster
    - framework.recipes.leader.TestLeaderSelectorCluster
    - framework.recipes.locks.TestInterProcessSemaphoreCluster
    - framework.recipes.queue.TestLongNetworkPartition

shortPart: [TestTransactionsNew]

differences:
  # These add a standalone server as a voter, which never connects to the ensemble.
  - row: A new voter that is not in sync
    failure: KeeperErrorCode = NewConfigNoQuorum
    tests:
      - TestReconfiguration#testAdd
      - TestReconfiguration#testAddAndRemove
      - TestReconfiguration#testAddWithoutEnsembleTracker
  - row: A new voter that is not in sync
    failure: TestReconfiguration.java:318
    tests: [TestReconfiguration#testAddAsync]

exclusions:
  - reason: Curator has disabled them.
    failure: is @Disabled
    tests:
      - TestInterProcessSemaphoreMutex#testReentrant
      - TestInterProcessSemaphoreMutex#testReentrant2Threads
      - TestInterProcessSemaphoreMutex#testReentrantSingleLock
      - TestPathChildrenCacheInCluster#testMissedDelete
      - TestReconfiguration#testApiPermutations
      - TestReconfiguration#testNewMembers
  - reason: Does not wait for the background thread that updates the connect string, so its outcome varies on both servers.
    failure: TestReconfiguration.java:207
    mayPass: true
    tests: [TestReconfiguration#testBasicGetConfig]
  - reason: Races with the thread that replaces an expired client, so its outcome varies on both servers.
    failure: Should failed with SessionExpiredException
    mayPass: true
    tests: [TestRetryLoop#testRetryForeverWithSessionFailed]
  - reason: Requires that the queue never works from an outdated list of items, so its outcome varies on both servers.
    failure: TestDistributedQueue.java:191
    mayPass: true
    tests: [TestDistributedQueue#testCustomExecutor]

leftOut:
  - reason: Need no server, or are helpers or base classes.
    classes:
      - framework.imps.TestCleanState
      - framework.imps.TestGzipCompressionProvider
      - framework.imps.TestNeverConnected
      - framework.recipes.cache.TestEventOrdering
      - framework.recipes.locks.TestInterProcessMutexBase
      - framework.recipes.queue.TestQueueItem
      - framework.state.TestCircuitBreaker
      - framework.state.TestCircuitBreakingConnectionStateListener
      - utils.*
  - reason: Replaces the connection classes of ZooKeeper's server with its own.
    classes: [framework.recipes.leader.TestLeaderSelectorEdges]
