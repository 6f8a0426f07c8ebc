// The JSON of the console's calls. The records of the Java package dev.quorate.cli.console have the same names.

/** The names of the CLI's exit codes, and three failures of the page itself. */
export type FailureCode =
  | 'FAILED'
  | 'USAGE'
  | 'UNREACHABLE'
  | 'NOT_FOUND'
  | 'DENIED'
  | 'CONFLICT'
  | 'OUTCOME_UNKNOWN'
  | 'STOPPED'
  | 'SIGNED_OUT'
  | 'CANCELLED';
export type Failure = { code: FailureCode; message: string };
export type Progress = { task: string; done: number; total: number; unit: 'ITEMS' | 'BYTES' };
export type About = { ensemble: string; version: string; allowWrites: boolean };

export type MemberStatus = {
  version: string;
  role: string;
  zone: string;
  epoch: number;
  level: number;
  inSync: boolean;
  stayOutReason: string | null;
  appliedZxid: string;
  voters: number[];
  connections: number;
  sessions: number;
  znodes: number;
  watches: number;
  diskUsableBytes: number;
  diskShort: boolean;
  heap: { usedBytes: number; maxBytes: number };
  memoryBudget: { containerBytes: number; treeBytes: number; watchBytes: number } | null;
  treeSize: { bytes: number; limitBytes: number; full: boolean };
};
export type Member = {
  row: {
    id: number | null;
    endpoint: string | null;
    lag: number | null;
    error: string | null;
    status: MemberStatus | null;
  };
  asked: boolean;
  servesAnyway: boolean;
  requestsPerSecond: number | null;
  fsyncMs: number | null;
};
/** One entry of the ensemble's list of problems. */
export type Finding = {
  code: string;
  critical: boolean;
  member: number | null;
  tenant: string | null;
  limit: string | null;
  sentence: string;
  nextStep: string;
};
export type Tolerance = { members: number; nodes: number | null; zones: number | null };
export type Use = { used: number | null; limit: number };
export type TenantLimit = 'znodes' | 'bytes' | 'connections' | 'watches' | 'requestsPerSecond';
export type TenantUse = { name: string; refused: number } & Record<TenantLimit, Use>;
export type Series =
  | 'readsPerSecond'
  | 'writesPerSecond'
  | 'refusedPerSecond'
  | 'delayedPerSecond'
  | 'p50Ms'
  | 'p99Ms'
  | 'sessions'
  | 'connections';
export type Sample = { timeMs: number } & Record<Series, number | null>;
export type TimelineEvent = { timeMs: number; kind: 'ELECTION' | 'PROBLEM' | 'RECOVERY' | 'CHANGE'; text: string };
export type Condition = { type: string; status: string; reason: string; message: string; lastTransitionTime: string };
export type Phase = 'Pending' | 'Updating' | 'Soaking' | 'Updated' | 'Failed' | 'RollingBack' | 'Skipped';
export type Wave = { name: string; phases: Partial<Record<Phase, number>>; approval: 'needed' | 'given' | null };
export type RolloutView = {
  name: string;
  status: {
    namespace: string;
    image: string;
    ready: Condition | null;
    waves: Wave[];
    own: { wave: string; phase: Phase; message?: string };
  } | null;
  remark: string;
};
export type OperatorView = {
  conditions: Condition[];
  nextStep: string;
  pods: { name: string; state: string; image: string; node: string | null; restarts: number; created: string }[];
  rollout: RolloutView | null;
};
export type Overview = {
  timeMs: number;
  watchedSinceMs: number;
  stale: boolean;
  failure: Failure | null;
  members: Member[];
  level: 'healthy' | 'unready' | 'warning' | 'critical';
  title: string;
  findings: Finding[];
  tolerance: Tolerance | null;
  tenants: TenantUse[];
  samples: Sample[];
  events: TimelineEvent[];
  kubernetes: OperatorView | null;
};

export type Stat = {
  czxid: string;
  mzxid: string;
  pzxid: string;
  ctime: string;
  mtime: string;
  version: number;
  cversion: number;
  aversion: number;
  ephemeralOwner: string;
  dataLength: number;
  numChildren: number;
};
/** The content is in Base64. */
export type Value = { content: string; storedBytes: number; gzip: boolean; trailingBytes: number; cut: boolean };
export type AclEntry = { scheme: string; id: string; permissions: string };
export type Znode = { stat: Stat; acl: AclEntry[]; readable: boolean; value: Value | null };
export type Page = { total: number; matches: number; offset: number; pageSize: number };
export type Children = Page & { children: { name: string; stat: Stat | null }[] };
export type Matches = {
  matches: { path: string; excerpt: string | null }[];
  searched: number;
  complete: boolean;
  denied: string[];
};
export type Space = { path: string; znodes: number; bytes: number; partial: boolean; parts: Space[] };
export type DeletePreview = { znodes: number; bytes: number; ephemerals: number; newestCzxid: string; paths: string[] };

export type ChangeKind = 'CREATE' | 'SET_DATA' | 'SET_ACL' | 'DELETE' | 'DELETE_CHILDREN';
export type Side = { value: Value | null; acl: string[] };
export type Earlier = { path: string; znodes: number; timeMs: number };
export type Change = {
  id: string;
  zxid: string;
  firstId: string;
  firstTimeMs: number;
  timeMs: number;
  author: { session: string; client: string; identities: string[] };
  kind: ChangeKind;
  operation: string;
  path: string;
  znodes: number;
  restorable: boolean;
  before: Side | null;
  after: Side | null;
  cut: boolean;
  earlier: Earlier | null;
};
export type ChangePage = { changes: Change[]; matches: number; older: string | null; logStartMs: number | null };
export type Write = {
  path: string;
  changedSince: boolean;
  missing: boolean;
  data: boolean;
  acl: boolean;
  past: Side;
  present: Side | null;
  lostMs: number | null;
};
/** The id is empty if only the time counts. */
export type Boundary = { id: string; timeMs: number };
/** The session is empty for all sessions. */
export type UndoSelection = { path: string; first: Boundary; last: Boundary; session: string };
export type Zone = 'BEFORE' | 'BETWEEN' | 'AFTER';
/** Which of the selection's path and session a change has. */
export type Scope = 'PATH_AND_SESSION' | 'PATH' | 'SESSION' | 'NEITHER';
export type Entry = Boundary & { session: string; kind: ChangeKind; path: string; ephemeral: boolean; scope: Scope };
export type Span = { changes: number; top: string; first: Entry; last: Entry };
export type Tally = { zone: Zone; scope: Scope; all: Span; losses: Span | null };
export type Nearby = Record<'before' | 'head' | 'tail' | 'after', Entry[]> & { omitted: number; tallies: Tally[] };
export type LeftOutcome =
  'CHANGED_SINCE' | 'CREATED' | 'UNREADABLE' | 'BLOCKED' | 'CHANGED_AFTER_PREVIEW' | 'NOT_REACHED' | 'UNKNOWN';
export type Account = {
  counts: Record<'RESTORED' | 'ALREADY_RIGHT' | 'EPHEMERAL' | LeftOutcome, number>;
  left: Partial<Record<LeftOutcome, string[]>>;
};
export type UndoPreview = {
  plan: string;
  nearby: Nearby;
  logStartMs: number | null;
  account: Account;
  writes: Write[];
  counterSteps: number;
  counters: string[];
  denied: string[];
};
export type UndoResult = { account: Account; failure: string | null; remarks: string[] };

export type Client = { sessionId: string; address: string | null; identities: string[]; tenant: string; own: boolean };
export type SessionOrder = 'NEWEST' | 'EPHEMERALS' | 'WATCHES' | 'QUEUED';
export type SessionRow = {
  client: Client;
  member: number;
  timeoutMs: number;
  ephemerals: number;
  watches: number;
  queuedRequests: number;
  ephemeralPaths: string[];
  watchedPaths: string[];
};
export type Contender = { path: string; client: Client | null };
export type Lock = {
  path: string;
  holders: Contender[];
  holding: number;
  confirmed: boolean;
  waiters: Contender[];
  waiting: number;
};
export type Sessions = Page & {
  rows: SessionRow[];
  locks: Lock[];
  denied: string[];
  unanswered: string[];
  partial: boolean;
  remarks: string[];
};
export type Counts = { reads: number; writes: number };
export type Ranked = Counts & { writtenBytes: number };
export type Load = {
  sample: Counts & {
    durationMs: number;
    approximate: boolean;
    clients: (Ranked & { member: number; sessionId: string; address: string })[];
    paths: (Ranked & { path: string })[];
  };
  clients: Record<string, Client | undefined>;
  disconnected: string[];
  partial: boolean;
  remarks: string[];
};
export type SlowRequest = {
  member: number;
  timeMs: number;
  sessionId: string;
  address: string;
  identities: string[];
  operation: string;
  path: string;
  result: string;
  requestBytes: number;
  replyBytes: number;
  queueMs: number;
  quorumMs: number;
  diskMs: number;
};
export type Slow = { slow: { thresholdMs: number; requests: SlowRequest[] }; remarks: string[] };

/** The request and the result of each call. */
export type Calls = {
  about: [object, About];
  overview: [{ timeMs: number }, Overview];
  children: [{ path: string; filter: string; offset: number; reveal: string }, Children];
  znode: [{ path: string; knownMzxid: string }, Znode];
  search: [{ path: string; text: string; inData: boolean }, Matches];
  usage: [{ path: string }, { top: Space; denied: string[] }];
  history: [{ path: string; sinceMs: number; before: string; kinds: ChangeKind[]; session: string }, ChangePage];
  sessions: [{ filter: string; order: SessionOrder; offset: number }, Sessions];
  load: [object, Load];
  slow: [object, Slow];
  create: [{ path: string; content: string; acl: AclEntry[] }, string];
  'set-data': [{ path: string; czxid: string; version: number; content: string; gzip: boolean }, Stat];
  'set-acl': [{ path: string; czxid: string; aversion: number; acl: AclEntry[] }, Stat];
  'preview-delete': [{ path: string }, DeletePreview];
  delete: [{ path: string; newestCzxid: string; job: string }, { znodes: number }];
  stop: [{ job: string }, boolean];
  'preview-undo': [UndoSelection, UndoPreview];
  undo: [{ plan: string; include: string[]; includeAll: boolean; job: string }, UndoResult];
};
