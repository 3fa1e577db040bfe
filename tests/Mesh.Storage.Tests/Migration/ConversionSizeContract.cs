using System.Diagnostics;
using System.Globalization;
using Mesh.Storage.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Storage.Tests.Migration;

/// <summary>Upgrades a large store, and prints the duration. The variable <c>MESH_TEST_ROWS</c> sets the number of rows.</summary>
public abstract class ConversionSizeContract
{
    private static readonly int Rows = int.Parse(Environment.GetEnvironmentVariable("MESH_TEST_ROWS") ?? "10000", CultureInfo.InvariantCulture);

    private readonly TestDatabase _database;
    private readonly ITestOutputHelper _output;

    private protected ConversionSizeContract(TestDatabase database, ITestOutputHelper output) => (_database, _output) = (database, output);

    /// <summary>The type of <c>body</c>.</summary>
    private protected abstract string JsonType { get; }

    /// <summary>A third each are messages with a context, jobs with generated IDs, and jobs with chosen IDs. One in ten of those is a duplicate.</summary>
    [StoreFact]
    public async Task Open_ManyRows_ConvertsThemAll()
    {
        await using var database = _database;
        await database.PrepareAsync();
        await database.QueryAsync($$$"""
            delete from mesh_message;
            insert into mesh_message (service, key, method, body)
            with recursive n(i) as (select 0 union all select i + 1 from n where i < {{{Rows - 1}}})
            select 'shop',
                   case i % 3 when 0 then 'cart-' || (i % 50000) when 1 then 'mesh-job-0123456789abcdef01234567' || (10000000 + i)
                              else 'sync-' || (case i % 30 when 29 then i - 3 else i end) end,
                   case i % 3 when 0 then 'v2:pay' when 1 then 'send' else '{{{LegacySamples.Job().Method}}}' end,
                   cast(case i % 3 when 0 then '{"$mesh":{"context":{"identity":{"tenant":"acme"}},"checks":[]},"order":"A-1234567","cents":4500}'
                                   when 1 then '{"to":"anna@example.com","subject":"Your order A-1234567 has shipped"}'
                                   else '{{{LegacySamples.Text(LegacySamples.Job().Body)}}}' end as {{{JsonType}}})
              from n
            """);
        var watch = Stopwatch.StartNew();

        await using var store = await StateStore.OpenAsync(database.Connect(), new(), default);

        _output.WriteLine($"{Rows} rows took {watch.Elapsed.TotalSeconds:f1} s. The process has used {Process.GetCurrentProcess().PeakWorkingSet64 >> 20} MiB");
        Assert.Equal((long)Rows - (Rows / 30), await database.QueryAsync("select count(*) from mesh_message where state = 'queued'"));
    }
}

public sealed class SqliteConversionSizeTests(ITestOutputHelper output) : ConversionSizeContract(new SqliteTestDatabase { MadeBy = "0.9.0" }, output)
{
    private protected override string JsonType => "text";
}

[Collection(PostgresTests.Name)]
public sealed class PostgresConversionSizeTests(PostgresServer server, ITestOutputHelper output)
    : ConversionSizeContract(new PostgresTestDatabase(server) { MadeBy = "0.9.0" }, output)
{
    private protected override string JsonType => "json";
}
