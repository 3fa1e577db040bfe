using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Tests.Sqlite;

/// <summary>The work of the statements for parked messages, in steps of SQLite's virtual machine.</summary>
public sealed class SqliteParkedCostTests() : StoreTest(new SqliteTestDatabase())
{
    [StoreFact]
    public async Task Statements_TenTimesTheMessages_TakeTheSameSteps() => Assert.Equal(await MeasureAsync(500), await MeasureAsync(5_000));

    private async Task<List<int>> MeasureAsync(int count)
    {
        await Beside.QueryAsync($"""
            with recursive numbers (n) as (select 1 union all select n + 1 from numbers where n < {count})
            insert into mesh_message (service, key, method, body, parked)
            select 'account', iif(n > {count - 20}, 'z', 'a'), '', '1', n > 100 from numbers
            """);
        ParkedFilter[] filters = [new(null), new("account"), new("account") { Keys = TextRange.Only("z") }];
        string[] byNumber = [SqliteParkedMessages.Read, SqliteParkedMessages.Retry, SqliteParkedMessages.Drop];
        return
        [
            .. filters.Select(filter => filter.ToQuery(10)).Select(query => CountSteps(query.Sql, ["", .. query.Values])),
            .. byNumber.Select(sql => CountSteps(sql, ["[201,202,203]"])),
        ];
    }

    private int CountSteps(string sql, string[] values)
    {
        using var connection = SqliteFile.Connect(Path.Combine(((SqliteTestDatabase)Beside).Directory, "state.db"));
        using var rolledBack = connection.BeginTransaction();
        using var command = new SqliteCommand(sql, connection, rolledBack);
        command.Parameters.AddRange(values.Select((value, index) => new SqliteParameter($"${index}", value)));
        command.Prepare();
        var (steps, count) = (0, 0);
        SQLitePCL.raw.sqlite3_progress_handler(connection.Handle, 1, OnStep, null);
        using var rows = command.ExecuteReader();
        while (rows.Read())
        {
            count++;
        }

        Assert.True(steps > 0 && (count > 0 || rows.RecordsAffected > 0), sql);
        return steps;

        int OnStep(object state)
        {
            steps++;
            return 0;
        }
    }
}
