using System.CommandLine;
using System.Globalization;
using Mesh.Faults.Bank;
using Mesh.Faults.Networks;
using Mesh.Faults.Scenarios;
using Npgsql;

namespace Mesh.Faults.Cli;

/// <summary><c>bank</c>: the bank's load and checks, against nodes that another program starts and stops.</summary>
/// <remarks>
/// The verb prints <c>ready</c> when the load runs. Each line of its input then ends a phase: <c>calm NAME</c> if no request was allowed to
/// fail in that phase, or <c>rough NAME</c>. It answers each line with <c>done</c>. When the input ends, it prints one line for each check.
/// </remarks>
internal static class BankVerb
{
    private static readonly Argument<string> Gateway = new("GATEWAY") { Description = "The URL of a load balancer in front of the nodes." };
    private static readonly Argument<string> Postgres = new("POSTGRES") { Description = "The connection string of the nodes' database." };

    internal static Command Command
    {
        get
        {
            var command = new Command("bank", "Runs the bank's load against running nodes until its input ends, and then checks the bank.")
            {
                Gateway,
                Postgres,
            };
            command.SetAction((result, _) => RunAsync(new Uri(result.GetValue(Gateway)!), result.GetValue(Postgres)!));
            return command;
        }
    }

    private static async Task<int> RunAsync(Uri gateway, string connectionString)
    {
        await using var database = NpgsqlDataSource.Create(connectionString);
        await using var context = new ScenarioContext(new LoopbackNetwork(), Path.GetTempPath(), without: "", isShort: false) { For = TimeSpan.FromHours(1) };
        var load = new BankLoad(context, [gateway], sql => AskAsync(database, sql))
        {
            RemindEvery = 3,
            RemindingAccounts = 100,
            IsAlwaysAnswered = false,
            IsBehindLoadBalancer = true,
        };
        await load.RunAsync(book => FollowPhasesAsync(context, book));

        foreach (var promise in context.Promises)
        {
            Console.Out.WriteLine($"{(promise.IsKept ? "ok    " : "FAILED")}  {promise.What}: {promise.Measured}");
        }

        return context.Promises.All(promise => promise.IsKept) ? 0 : 1;
    }

    private static async Task FollowPhasesAsync(ScenarioContext context, BankBook book)
    {
        var (requests, failures) = (book.Requests, book.FailedAttempts);
        Console.Out.WriteLine("ready");
        while ((await Task.Run(Console.In.ReadLine))?.Split(' ', 2) is [var kind, var name])
        {
            await book.WhenRequestsEndAsync();
            var (requestsNow, failuresNow) = (book.Requests, book.FailedAttempts);
            string[] failed =
            [
                .. failuresNow.Select(cause => (Count: cause.Value - failures.GetValueOrDefault(cause.Key), Cause: cause.Key))
                    .Where(cause => cause.Count > 0)
                    .Select(cause => $"{cause.Count} {cause.Cause}"),
            ];
            var measured = $"{requestsNow - requests} requests; failed attempts: {(failed.Length == 0 ? "none" : string.Join(", ", failed))}";
            if (kind == "calm")
            {
                context.Promise($"{name}: no request fails", failed.Length == 0 && requestsNow > requests, measured);
            }
            else
            {
                context.ReportFigure(name, measured);
            }

            (requests, failures) = (requestsNow, failuresNow);
            Console.Out.WriteLine("done");
        }
    }

    private static async Task<long?> AskAsync(NpgsqlDataSource database, string sql)
    {
        await using var command = database.CreateCommand(sql);
        return Convert.ToInt64(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }
}
