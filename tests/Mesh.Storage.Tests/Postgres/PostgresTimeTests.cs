using System.Globalization;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Times in a session that is not in UTC. <c>.ci/night timestamps</c> also runs these tests with <see cref="LegacyTimestamps"/>.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresTimeTests(PostgresServer server)
{
    [PostgresTheory]
    [InlineData("2030-11-03T05:30:00.000001Z")] // New York has 01:30 twice on this day
    [InlineData("2030-11-03T06:30:00Z")]
    [InlineData("2030-06-01T12:00:00+05:30")]
    [InlineData("0001-01-01T00:00:00Z")]
    [InlineData("0001-01-01T01:00:00Z")]
    [InlineData("9999-12-31T23:00:00Z")]
    [InlineData("9999-12-31T23:59:59.9999999Z")]
    public async Task Time_SentAndRead_IsTheSameInstantInUtc(string text)
    {
        var time = DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
        await using var source = CreateSource();
        await using var command = source.CreateCommand("select $1::timestamptz, $2::timestamptz, null::timestamptz");
        command.Parameters.Add(SqlCall.CreateParameter(time));
        command.Parameters.Add(SqlCall.CreateParameter(time.UtcDateTime));

        await using var row = await command.ExecuteReaderAsync();

        Assert.True(await row.ReadAsync());
        Assert.Equal((time, time, TimeSpan.Zero), (row.GetTime(0), row.GetTime(1), row.GetTime(0).Offset));
        Assert.Null(row.GetTimeOrNull(2));
    }

    /// <summary>Shows that the variable has its effect, so that the nightly step tests what it claims to test.</summary>
    [PostgresFact]
    public async Task UntypedTime_WithLegacyTimestamps_LosesItsZone()
    {
        await using var source = CreateSource();
        await using var command = source.CreateCommand("select pg_typeof($1)::text");
        command.Parameters.Add(new() { Value = DateTime.UnixEpoch });

        Assert.Equal(LegacyTimestamps.IsOn ? "timestamp without time zone" : "timestamp with time zone", await command.ExecuteScalarAsync());
    }

    private NpgsqlDataSource CreateSource() => NpgsqlDataSource.Create($"{server.ConnectionTo("public")};Timezone=America/New_York");
}
