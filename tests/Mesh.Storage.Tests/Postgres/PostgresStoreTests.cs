using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class PostgresStoreTests(PostgresServer server) : StoreContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresWaitingTests(PostgresServer server) : StoreWaitingContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresMailboxTests(PostgresServer server) : MailboxContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresWorkTests(PostgresServer server) : WorkContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresAdmissionTests(PostgresServer server) : AdmissionContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresKeptAnswerTests(PostgresServer server) : KeptAnswerContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresArchiveTests(PostgresServer server) : ArchiveContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresFormatTests(PostgresServer server) : StoredFormatContract(new PostgresTestDatabase(server) { MadeBy = "0.6.0" });

[Collection(PostgresTests.Name)]
public sealed class PostgresMailFormatTests(PostgresServer server) : StoredMailFormatContract(new PostgresTestDatabase(server) { MadeBy = "0.9.0" });

[Collection(PostgresTests.Name)]
public sealed class PostgresSplitCommitTests(PostgresServer server) : SplitCommitContract(new PostgresTestDatabase(server));

[Collection(PostgresTests.Name)]
public sealed class PostgresCollectionTests(PostgresServer server) : SqlCollectionContract(new PostgresTestDatabase(server));
