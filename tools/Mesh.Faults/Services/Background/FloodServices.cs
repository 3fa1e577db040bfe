using Mesh.Workflows;

namespace Mesh.Faults.Services;

/// <summary>Starts jobs by messages. A repeated call sends nothing twice.</summary>
[MeshService(FloodServices.Sender)]
internal interface IFloodSender
{
    ValueTask Send(int first, int count);
}

/// <summary>A job under a limit. Negative numbers belong to the quiet tenant, and the others to the big tenant.</summary>
[MeshService(FloodServices.Job)]
internal interface IFloodJob : IWorkflow<int>;

/// <summary>The services of the flood scenarios.</summary>
internal static class FloodServices
{
    internal const string Sender = "flood-sender";
    internal const string Job = "flood-job";

    /// <summary>The name under which the quiet tenant's runs are recorded.</summary>
    internal const string QuietRuns = "flood-quiet";

    /// <summary>
    /// Jobs with at least this absolute number take <see cref="WorkTime"/> under the narrow limit. The others return at once, under the
    /// wide limit.
    /// </summary>
    internal const int FirstSlowJob = 1_000_000_000;

    internal const int NarrowSlots = 10;

    internal static readonly TimeSpan WorkTime = TimeSpan.FromMilliseconds(200);

    private const int WideSlots = 200;
    private const string NarrowLimit = "flood-narrow";
    private const string WideLimit = "flood-wide";

    internal static void AddTo(MeshBuilder mesh) => mesh
        .AddService<IFloodSender, SenderService>()
        .AddWorkflow<IFloodJob, JobWorkflow>()
        .AddLimit(NarrowLimit, limit => limit.Concurrency = NarrowSlots)
        .AddLimit(WideLimit, limit => limit.Concurrency = WideSlots);

    internal static bool IsSlow(int number) => Math.Abs(number) >= FirstSlowJob;

    internal static string GetKey(int number) => $"{GetTenant(number)}-{Math.Abs(number)}";

    private static string GetTenant(int number) => number < 0 ? "quiet" : "big";

    private sealed class SenderService(IMesh mesh) : IFloodSender
    {
        public ValueTask Send(int first, int count) => mesh.SendAsync(
            messages =>
            {
                foreach (var number in Enumerable.Range(first, count))
                {
                    messages.To<IFloodJob>(GetKey(number)).Send(job => job.StartAsync(number));
                }
            },
            new SendOptions { MessageId = $"from-{first}" });
    }

    private sealed class JobWorkflow : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) => context.StepAsync(
            "work",
            step => WorkAsync(input, step),
            new StepOptions { Limit = IsSlow(input) ? NarrowLimit : WideLimit, Partition = GetTenant(input) },
            cancellationToken);

        private static Task WorkAsync(int number, StepContext step)
        {
            BacklogServices.RecordRun(number < 0 ? QuietRuns : Job, number, step.Run);
            return IsSlow(number) ? Task.Delay(WorkTime, step.CancellationToken) : Task.CompletedTask;
        }
    }
}
