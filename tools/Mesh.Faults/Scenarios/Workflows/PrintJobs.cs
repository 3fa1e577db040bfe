using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Faults.Databases;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;
using Mesh.Workflows;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// The callers of <see cref="IPrintJob"/>. Each sends requests, retries its failed instance, and then starts the key again.
/// </summary>
internal sealed class PrintJobs(ScenarioContext context, RepeatingCaller caller)
{
    private const int Instances = 200;
    private const string Claims = "select count(*) from mesh_collection where service = 'mesh-limits'";

    private readonly ConcurrentQueue<string> _wrongAnswers = new();
    private readonly ConcurrentQueue<string> _wrongEnds = new();

    internal static async Task BreakAsync(ScenarioContext context)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        ImmutableArray<DatabaseRelay> relays =
            [.. Enumerable.Range(0, 3).Select(_ => context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket)))];
        var cluster = await context.StartAsync(
            3, setUp: (setup, number) => WorkflowScenarios.WithWorkflows(context, setup.WithStore(relays[number - 1].ConnectionString)));
        using var caller = new RepeatingCaller(cluster.Nodes.Select(node => node.Address.Gateway));
        var (jobs, callers) = (new PrintJobs(context, caller), new List<Task>());
        var batches = new Queue<int[]>(Enumerable.Range(0, Instances).Chunk(Instances / WorkflowScenarios.Faults.Length));
        var faults = new BankFaults(context, cluster, database, relays, book: null)
        {
            // Each fault meets steps that hold a slot and have stored a checkpoint.
            BeforeEach = async () =>
            {
                callers.AddRange(batches.Dequeue().Select(jobs.RunAsync));
                await Mailboxes.SettleAsync(context, database.AskAsync, $"select 1 - least(({Claims}), 1)", seconds: 30);
                await context.DelayAsync(1.5);
            },
        };
        await faults.RunAndPromiseAsync(WorkflowScenarios.Faults, TimeSpan.Zero);
        await Task.WhenAll(callers);

        await jobs.PromiseAsync();
        context.Promise(
            "the limit has no holder and no waiter at the end", 90, await Mailboxes.SettleAsync(context, database.AskAsync, Claims, 120));
        await Mailboxes.PromiseNoneParkedAsync(context, database.AskAsync);
    }

    private static string Describe(ConcurrentQueue<string> mistakes, string otherwise) =>
        mistakes.IsEmpty ? otherwise : string.Join(", ", mistakes.Take(3));

    private async Task RunAsync(int number)
    {
        var key = $"p{number}";
        await context.DelayAsync(number % 40 / 16.0);
        for (var run = 1; run <= 2; run++)
        {
            var input = new PrintPlan(run, $"tenant {number % 5}");
            if (run == 2)
            {
                await CallAsync("startWith", new { input, options = new { restart = nameof(WorkflowRestart.IfEnded) } }, "restart");
            }

            foreach (var (count, total) in new[] { (run, run), (3, run + 3) })
            {
                var answer = await CallAsync("add", new { input, pages = new PrintPages(count) }, $"add-{run}-{count}");
                var view = await CallAsync("view", new { }, id: null);
                if (answer.Json != $"{total}" || view.Read<PrintView>() != new PrintView(run, total))
                {
                    _wrongAnswers.Enqueue($"{key}: {answer.Json ?? answer.Code} and {view.Json} for {total}");
                }
            }

            if (run == 1)
            {
                await ExpectAsync(WorkflowPhase.Failed, result: 0);
                await File.WriteAllTextAsync(Path.Combine(WorkflowScenarios.GetStepFolder(context), PrintJobWorkflow.GetApproval(key)), "");
                await CallAsync("retry", new { }, "retry");
            }

            await ExpectAsync(WorkflowPhase.Completed, run + 3);
        }

        Task<CallResult> CallAsync(string method, object arguments, string? id) =>
            caller.CallAsync(new("print-job", key, method, arguments) { Id = id is null ? null : $"{key}-{id}", Turn = number });

        async Task ExpectAsync(WorkflowPhase phase, int result)
        {
            WorkflowStatus<int> status;
            var waits = 0;
            do
            {
                var answer = await CallAsync("wait", new { }, id: null);
                status = JsonSerializer.Deserialize<WorkflowStatus<int>>(answer.Json!, WorkflowScenarios.Json)!;
            }
            while (status.Phase == WorkflowPhase.Running && ++waits < 120);

            if ((status.Phase, status.Result) != (phase, result))
            {
                _wrongEnds.Enqueue($"{key}: {status.Phase} with {status.Error?.Code ?? $"{status.Result}"}");
            }
        }
    }

    private async Task PromiseAsync()
    {
        context.Promise(
            "each request has its answer, and the view agrees",
            _wrongAnswers.IsEmpty,
            Describe(_wrongAnswers, $"{4 * Instances} requests"));
        context.Promise(
            "each retry and each restart has its own result", _wrongEnds.IsEmpty, Describe(_wrongEnds, $"{2 * Instances} runs"));

        var query = new { where = new[] { new { member = "view.run", op = "in", value = new[] { 2, 3 } } }, limit = Instances };
        var found = (await caller.CallAsync(Call.Query("print-job", query))).Read<JsonElement>().GetProperty("items").GetArrayLength();
        context.Promise("a query finds each instance by its last view", found == Instances, $"{found} of {Instances}");

        var lines = Directory.GetFiles(WorkflowScenarios.GetStepFolder(context), "*.pages")
            .SelectMany(File.ReadLines)
            .Select(line => line.Split('\t'))
            .Select(cells => (Job: cells[0], IsBegin: cells[1] == "begin", Page: Parse(cells[2]), At: Parse(cells[3])))
            .ToArray();
        var stored = lines.Where(line => !line.IsBegin).ToLookup(line => line.Job);
        var begins = lines.Where(line => line.IsBegin).ToArray();
        var continued = begins.Count(begin => begin.Page > 0);
        context.Promise(
            "interrupted steps continue at their last checkpoint",
            continued > 0 && !begins.Any(begin => stored[begin.Job].Any(line => line.At < begin.At && line.Page > begin.Page)),
            $"{continued} of {begins.Length} attempts have continued from one");

        static long Parse(string text) => long.Parse(text, CultureInfo.InvariantCulture);
    }
}
