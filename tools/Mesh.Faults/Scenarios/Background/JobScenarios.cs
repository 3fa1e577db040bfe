using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Mesh.Faults.Scenarios;

/// <summary>Jobs of 200 ms run while replicas are killed, are upgraded to the next protocol version, and go back.</summary>
internal static class JobScenarios
{
    private const int Portions = 4;
    private const int JobsPerSend = 250;

    /// <summary>The jobs that must never run have this number.</summary>
    private const int Removed = int.MaxValue;

    internal static Scenario[] All { get; } =
    [
        new("82", "jobs: kills, a rolling upgrade to the next protocol version, and back", Tier.Night, Needs.Postgres, RunAsync),
    ];

    private static async Task RunAsync(ScenarioContext context)
    {
        context.ExtendTimeLimit(TimeSpan.FromMinutes(20));
        var total = context.Size ?? context.FullOrShort(20_000, 2_000);
        var next = await OtherBuild.WithNextProtocolAsync();
        var stage = await BacklogStage.StartAsync(context, nodes: 3);
        await stage.JoinAsync(stage.Cluster[2]);
        await stage.JoinAsync(stage.Cluster[3]);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.AddMeshOutbox(mesh => mesh.UsePostgresCluster(stage.Database.ConnectionString));
        using var sender = builder.Build();
        await sender.StartAsync();

        Func<Task>[] faults =
        [
            () => KillAsync(stage.Cluster[1]),
            () => DeployAsync(next, "the next version"),
            () => KillAsync(stage.Cluster[2]),
            () => DeployAsync(SelfProcess.Assembly, "this version"),
        ];
        foreach (var (numbers, injectFault) in Enumerable.Range(0, total).Chunk((total + Portions - 1) / Portions).Zip(faults))
        {
            await EnqueueAsync(sender.Services.GetRequiredService<IMeshOutbox>(), stage.Database.ConnectionString, numbers);
            await context.DelayAsync(1);
            await injectFault();
        }

        await stage.WaitForCountAsync("waiting jobs", BacklogStage.WaitingMessages);
        await CheckAsync(context, stage, total);

        async Task KillAsync(FaultyNode node)
        {
            await context.KillAsync(node);
            await stage.JoinAsync(node);
        }

        async Task DeployAsync(string assembly, string name)
        {
            var times = await UpgradeScenarios.ReplaceAsync(stage.Cluster, assembly);
            context.Promise($"each node restarts with {name}", UpgradeScenarios.JoinsWithin, times?.Max());
        }
    }

    /// <summary>Of ten jobs, one follows a cancellation, one replaces another job, and one has only a chosen ID.</summary>
    private static async Task EnqueueAsync(IMeshOutbox outbox, string connectionString, int[] numbers)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        foreach (var chunk in numbers.Chunk(JobsPerSend))
        {
            await using var transaction = await connection.BeginTransactionAsync();
            await outbox.WriteAsync(transaction, messages => Array.ForEach(chunk, number => Enqueue(messages, number)));
            await transaction.CommitAsync();
        }

        static void Enqueue(IOutgoingMessages messages, int number)
        {
            if (number % 10 > 2)
            {
                messages.Enqueue<IBacklogTasks>(tasks => tasks.Run(number));
                return;
            }

            var job = messages.Job<IBacklogTasks>($"task/{number}");
            if (number % 10 < 2)
            {
                job.Enqueue(tasks => tasks.Run(Removed));
            }

            if (number % 10 == 0)
            {
                job.Cancel();
            }

            job.Enqueue(tasks => tasks.Run(number));
        }
    }

    private static async Task CheckAsync(ScenarioContext context, BacklogStage stage, int total)
    {
        var runs = stage.ReadRuns(BacklogServices.Tasks).CountBy(run => run.Number).ToDictionary();
        var removed = runs.GetValueOrDefault(Removed);
        var lost = Enumerable.Range(0, total).Count(number => !runs.ContainsKey(number));
        var succeeded = await stage.Database.AskAsync("select count(*) from mesh_job_end where state = 'succeeded'");
        context.Promise($"each of {total:N0} jobs runs and succeeds", lost == 0 && succeeded == total, $"{lost} lost, {succeeded:N0} succeeded");
        context.Promise("no canceled or replaced job runs", removed == 0, $"{removed} ran");
        context.ReportFigure("repeated runs", $"{runs.Values.Sum() - runs.Count}");
        await Mailboxes.PromiseNoneParkedAsync(context, stage.Database.AskAsync);
    }
}
