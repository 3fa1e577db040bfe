using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Sqlite;

public sealed class SqliteNodeTableTests() : NodeTableContract(new SqliteTestDatabase(), "unixepoch() - 120");
