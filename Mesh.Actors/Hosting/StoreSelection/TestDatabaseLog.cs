using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the database of an application under test.</summary>
internal static partial class TestDatabaseLog
{
    [LoggerMessage(2353, LogLevel.Information, "The test has overridden the application's database, so the node uses {Database}")]
    public static partial void TestDatabaseChosen(this ILogger log, string database);

    [LoggerMessage(2354, LogLevel.Warning, "The test's node may be using a development database: {Database}, because {Why}. The node "
        + "runs the messages and jobs that wait there. {Remedy}")]
    public static partial void TestDatabaseNotOverridden(this ILogger log, string database, string why, string remedy);
}
