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

    /// <summary>Once this file exists, jobs return at once.</summary>
    internal const string ShortJobsFile = "short-jobs";

    internal const int Slots = 20;

    internal static readonly TimeSpan WorkTime = TimeSpan.FromMilliseconds(200);

    private const string Limit = "flood";

    internal static void AddTo(MeshBuilder mesh) => mesh
        .AddService<IFloodSender, SenderService>()
        .AddWorkflow<IFloodJob, JobWorkflow>()
        .AddLimit(Limit, limit => limit.Concurrency = Slots);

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
            "work", step => WorkAsync(input, step), new StepOptions { Limit = Limit, Partition = GetTenant(input) }, cancellationToken);

        private static Task WorkAsync(int number, StepContext step)
        {
            BacklogServices.RecordRun(number < 0 ? QuietRuns : Job, number, step.Run);
            var isShort = File.Exists(Path.Combine(ContainmentServices.Folder, ShortJobsFile));
            return isShort ? Task.CompletedTask : Task.Delay(WorkTime, step.CancellationToken);
        }
    }
}
