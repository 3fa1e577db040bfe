using System.Text.RegularExpressions;
using Mesh.Benchmarks.Contenders.Postgres;
using Npgsql;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Counts the statements and the writing transactions of the whole server, from the creation of this object.</summary>
internal sealed partial class StatementProfile
{
    private const int ListedStatements = 8;
    private const int ListedCharacters = 200;

    private readonly long _firstTransaction;

    internal StatementProfile()
    {
        using var connection = Open();
        using var reset = new NpgsqlCommand("create extension if not exists pg_stat_statements; select pg_stat_statements_reset()", connection);
        reset.ExecuteNonQuery();
        _firstTransaction = GetTransactionId(connection);
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace { get; }

    /// <summary>Makes the server load <c>pg_stat_statements</c>. Call this before the server starts.</summary>
    internal static void Plan() => BenchmarkServer.Libraries = "pg_stat_statements";

    /// <summary>Returns the totals for each job, and the statements that have taken the most time.</summary>
    internal IEnumerable<string> Describe(int jobs)
    {
        using var connection = Open();
        var transactions = (double)(GetTransactionId(connection) - _firstTransaction);
        using var command = new NpgsqlCommand(
            "select calls::float8, rows::float8, total_exec_time * 1000, query from pg_stat_statements order by 3 desc", connection);
        using var reader = command.ExecuteReader();
        var statements = new List<(double Calls, double Rows, double Microseconds, string Text)>();
        while (reader.Read())
        {
            var text = Whitespace.Replace(reader.GetString(3), " ");
            statements.Add((reader.GetDouble(0), reader.GetDouble(1), reader.GetDouble(2), text[..Math.Min(text.Length, ListedCharacters)]));
        }

        return
        [
            $"  for each job: {statements.Sum(statement => statement.Calls) / jobs:N2} statements, {transactions / jobs:N2} writing transactions",
            .. statements.Take(ListedStatements).Select(statement =>
                $"  {statement.Calls / jobs:N3} calls, {statement.Rows / jobs:N2} rows, {statement.Microseconds / jobs:N0} us: {statement.Text}"),
        ];
    }

    private static long GetTransactionId(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand("select txid_current()", connection);
        return (long)command.ExecuteScalar()!;
    }

    private static NpgsqlConnection Open()
    {
        var connection = new NpgsqlConnection($"{BenchmarkServer.Address};Database=postgres;Pooling=false");
        connection.Open();
        return connection;
    }
}
