using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Sqlite;

public sealed class SqliteStoreTests() : StoreContract(new SqliteTestDatabase());

public sealed class SqliteWaitingTests() : StoreWaitingContract(new SqliteTestDatabase());

public sealed class SqliteMailboxTests() : MailboxContract(new SqliteTestDatabase());

public sealed class SqliteWorkTests() : WorkContract(new SqliteTestDatabase());

public sealed class SqliteKeptAnswerTests() : KeptAnswerContract(new SqliteTestDatabase());

public sealed class SqliteArchiveTests() : ArchiveContract(new SqliteTestDatabase());

public sealed class SqliteFormatTests() : StoredFormatContract(new SqliteTestDatabase { MadeBy = "0.6.0" });

public sealed class SqliteMailFormatTests() : StoredMailFormatContract(new SqliteTestDatabase { MadeBy = "0.9.0" });

public sealed class SqliteSplitCommitTests() : SplitCommitContract(new SqliteTestDatabase());

public sealed class SqliteCollectionTests() : SqlCollectionContract(new SqliteTestDatabase());

public sealed class SqliteIndexTests() : IndexContract(new SqliteTestDatabase());

public sealed class SqliteInboxTests() : InboxContract(new SqliteTestDatabase());

public sealed class SqliteAdmissionTests() : AdmissionContract(new SqliteTestDatabase());

public sealed class SqliteJobTests() : JobContract(new SqliteTestDatabase());
