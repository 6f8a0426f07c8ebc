# The tests of ZooKeeper's Java client. See docs/internals/testing.md#conformance.
name: zookeeper
runner: JUNIT
prefix: org.apache.zookeeper

parts:
  zookeeper:
    - GetAllChildrenNumberTest
    - GetEphemeralsTest
    - RemoveWatchesCmdTest
    - RemoveWatchesTest
    - SaslAuthTest
    - ZKUtilTest
    - ZooKeeperTest
    - server.CreateTTLTest
    - test.ACLRootTest
    - test.AsyncOpsTest
    - test.AuthSHA2Test
    - test.AuthSHA3Test
    - test.AuthTest
    - test.BufferSizeTest
    - test.ChrootAsyncTest
    - test.ChrootClientTest
    - test.ChrootTest
    - test.ClientHammerTest
    - test.ClientRetryTest
    - test.ClientSkipACLTest
    - test.ClientTest
    - test.CreateTest
    - test.DigestAuthDisabledTest
    - test.DisconnectedWatcherTest
    - test.EnforceQuotaTest
    - test.EnsembleAuthTest
    - test.FourLetterWordsTest
    - test.FourLetterWordsWhiteListTest
    - test.GetChildren2Test
    - test.KeyAuthClientTest
    - test.MaxCnxnsTest
    - test.MultiAsyncTransactionTest
    - test.MultiOperationTest
    - test.NullDataTest
    - test.PersistentRecursiveWatcherTest
    - test.PersistentWatcherACLTest
    - test.PersistentWatcherTest
    - test.SaslAuthDesignatedClientTest
    - test.SaslAuthFailDesignatedClientTest
    - test.SaslAuthFailTest
    - test.SaslAuthMissingClientConfigTest
    - test.SaslAuthRequiredFailNoSASLTest
    - test.SaslAuthRequiredFailWrongSASLTest
    - test.SaslAuthRequiredMultiClientTest
    - test.SaslAuthRequiredTest
    - test.SaslSuperUserTest
    - test.ServerCnxnTest
    - test.SessionInvalidationTest
    - test.SessionTimeoutTest
    - test.StatTest
    - test.SyncCallTest
    - test.UnsupportedAddWatcherTest
    - test.WatcherFuncTest
    - test.WatcherTest
    - test.ZooKeeperQuotaTest

shortPart: [ACLRootTest, ChrootTest, CreateTest, StatTest, WatcherFuncTest]

# What ZooKeeper's own build passes to its tests. The superuser's password is "test".
flags:
  - -Dzookeeper.4lw.commands.whitelist=*
  - -Dzookeeper.extendedTypesEnabled=true
  - -Dzookeeper.DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=

classFlags:
  # These set the property only after their server has started.
  BufferSizeTest: [-Djute.maxbuffer=100]
  SaslAuthDesignatedClientTest: [-Dzookeeper.letAnySaslUserDoX=anyone]
  SaslSuperUserTest: [-Dzookeeper.superUser.1=other_super]
  # These name a plug-in that only rejects every login, as a server without it does too. Quorate refuses to start with
  # a plug-in, so neither server gets the property.
  AuthTest: [-Dconformance.withheld=zookeeper.authProvider.1]
  AuthSHA2Test: [-Dconformance.withheld=zookeeper.authProvider.1]
  AuthSHA3Test: [-Dconformance.withheld=zookeeper.authProvider.1]

differences:
  - row: An unknown opcode
    failure: failed to disconnect
    tests: [ClientTest#testNonExistingOpCode, ChrootClientTest#testNonExistingOpCode, ClientSkipACLTest#testNonExistingOpCode]
  - row: Authentication and audit plug-ins
    failure: authentication plug-ins are not supported
    tests: [KeyAuthClientTest#testAuth]
  - row: The `ensemble` auth scheme
    failure: AuthFailedException to be thrown, but nothing was thrown
    tests: [EnsembleAuthTest#removeEnsembleAuthProvider]
  - row: "`watchManagerName`"
    failure: MarshallingErrorException to be thrown, but nothing was thrown
    tests: [UnsupportedAddWatcherTest#testBehavior]
  - row: "`nio.sessionlessCnxnTimeout`"
    failure: Connection should have closed
    tests: [ServerCnxnTest#testServerCnxnExpiry]
  - row: SASL is required, but no mechanism is configured
    failure: requires SASL, but no mechanism is configured
    tests: [SaslAuthRequiredFailNoSASLTest#testClientOpWithoutSASLConfigured]

exclusions:
  - reason: Read the tree of a server in their own JVM.
    failure: '"this.serverFactory" is null'
    tests:
      - CreateTTLTest#testCreate
      - CreateTTLTest#testCreateAsync
      - CreateTTLTest#testCreateSequential
      - CreateTTLTest#testModifying
      - CreateTTLTest#testMulti
      - RemoveWatchesTest#testRemoveAllChildWatchesOnAPath
      - RemoveWatchesTest#testRemoveAllDataWatchesOnAPath
      - RemoveWatchesTest#testRemoveAllPersistentRecursiveWatchesOnAPath
      - RemoveWatchesTest#testRemoveAllPersistentWatchesOnAPath
      - RemoveWatchesTest#testRemoveAllPersistentWatchesOnAPathPartially
      - RemoveWatchesTest#testRemoveAllWatchesOnAPath
      - RemoveWatchesTest#testRemovePersistentWatchesOnAPathPartially
      - WatcherTest#testWatcherCount
      - ZooKeeperQuotaTest#testQuota
  - reason: Read the metrics of a server in their own JVM. What they check before that has to hold.
    failure: ZooKeeperQuotaTest.validateQuotaExceededMetrics
    tests:
      - ZooKeeperQuotaTest#testDeleteBytesQuota
      - ZooKeeperQuotaTest#testDeleteCountQuota
      - ZooKeeperQuotaTest#testSetQuotaWhenCreateNodeExceedBytesQuota
      - ZooKeeperQuotaTest#testSetQuotaWhenExceedBothBytesAndCountHardQuota
      - ZooKeeperQuotaTest#testSetQuotaWhenExceedBytesHardQuota
      - ZooKeeperQuotaTest#testSetQuotaWhenExceedBytesHardQuotaExtend
      - ZooKeeperQuotaTest#testSetQuotaWhenExceedCountHardQuota
      - ZooKeeperQuotaTest#testSetQuotaWhenExceedCountHardQuotaExtend
      - ZooKeeperQuotaTest#testSetQuotaWhenSetChildDataExceedBytesQuota
      - ZooKeeperQuotaTest#testSetQuotaWhenSetQuotaLessThanExistBytes
      - ZooKeeperQuotaTest#testSetQuotaWhenSetQuotaLessThanExistCount
  - reason: Inject a failure through a static field of the server.
    failure: ClientTest.java:665
    tests: [ClientTest#testPathValidation, ChrootClientTest#testPathValidation, ClientSkipACLTest#testPathValidation]
  - reason: Need data directories from ZooKeeper's source tree, which its jar lacks.
    failure: Server started despite
    tests:
      - BufferSizeTest#testStartupFailureCreate
      - BufferSizeTest#testStartupFailureSet
      - BufferSizeTest#testStartupFailureSnapshot
  - reason: Checks that a local file is unreadable, so it fails for root and passes for other users.
    failure: ZKUtilTest.java:90
    mayPass: true
    tests: [ZKUtilTest#testUnreadableFileInput]

leftOut:
  - reason: Test the classes of ZooKeeper's server, not what a client sees.
    classes: [audit.*, server.*, ServerConfigTest]
  - reason: Need no server, or are helpers.
    classes:
      [cli.*, client.*, common.*, compat.*, util.*, ClientCanonicalizeTest, ClientCnxnSocketTest, ClientReconnectTest,
       CustomHostProviderTest, KerberosTicketRenewalTest, MultiOperationRecordTest, MultiResponseTest,
       PortAssignmentTest, TestableZooKeeper]
  - reason: Build a server or an ensemble from ZooKeeper's classes in their own JVM.
    classes: [ClientCnxnSocketFragilityTest, ClientRequestTimeoutTest, EnforceAuthenticationTest]
  - reason: Exist only in ZooKeeper 3.10, which zookeeper.version in pom.xml can select.
    classes:
      [ConfigWatcherPathTest, DropwizardMetricsOptionalArchTest, HostProviderSelectionTest, LoginAuditTest,
       LoginAuditConcurrentInitializationTest, LoginAuditDisabledTest, LoginAuditInitializationFailureTest,
       LoginAuditInitializationTest, NettyOptionalArchTest, ShellTest]
  - reason: Each of the others in this package is left out for one of the reasons above.
    classes: [test.*]
