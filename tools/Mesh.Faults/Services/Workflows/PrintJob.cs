using System.Text;
using Mesh.Workflows;

namespace Mesh.Faults.Services;

/// <summary>
/// A workflow with a view, requests, a limited step with checkpoints, and a step that fails until the instance is retried.
/// </summary>
[MeshService("print-job")]
[AllowHttpControl]
[AllowHttpQueries]
internal interface IPrintJob : IWorkflow<PrintPlan, int>, IWorkflowView<PrintView>, IWorkflowControl<PrintPlan>
{
    /// <summary>Returns the number of pages so far.</summary>
    [StartsInstance]
    ValueTask<int> Add(PrintPlan input, PrintPages pages);
}

/// <summary>The input of a print job.</summary>
/// <param name="Run">1, or 2 after the restart.</param>
/// <param name="Tenant">The partition of the limit.</param>
internal sealed record PrintPlan(int Run, string Tenant);

internal sealed record PrintPages(int Count);

internal sealed record PrintView([property: Indexed] int Run, int Pages);

/// <summary>Returns the number of pages of two requests.</summary>
internal sealed class PrintJobWorkflow(TimeProvider clock) : IWorkflowDefinition<PrintPlan, int>
{
    internal const string Limit = "printer";
    internal const int Concurrency = 20;

    private static readonly Lazy<FileStream> Checkpoints = new(() => new(
        Path.Combine(Folder, $"{Environment.ProcessId}.pages"), FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0));

    private static string Folder => Environment.GetEnvironmentVariable(DeliveryRouteWorkflow.Variable)!;

    public async Task<int> RunAsync(IWorkflowContext context, PrintPlan input, CancellationToken cancellationToken)
    {
        var pages = 0;
        for (var part = 0; part < 2; part++)
        {
            var request = await context.ReceiveRequestAsync<PrintPages, int>($"part {part}", cancellationToken);
            await context.SleepAsync($"count {part}", TimeSpan.FromSeconds(0.5), cancellationToken);
            pages += request.Value.Count;
            context.SetView(new PrintView(input.Run, pages));
            request.Reply(pages);
        }

        var options = new StepOptions { Limit = Limit, Partition = input.Tenant };
        await context.StepAsync("print", step => PrintAsync($"{context.Key} {input.Run}", pages, step), options, cancellationToken);
        await context.StepAsync("review", _ => Review(context.Key), cancellationToken);
        return pages;
    }

    /// <summary>Returns the name of the file that a scenario creates to let the step <c>review</c> succeed.</summary>
    internal static string GetApproval(string key) => $"{key}.approved";

    internal static void AddTo(MeshBuilder mesh) => mesh
        .AddWorkflow<IPrintJob, PrintJobWorkflow>()
        .AddStepFilter<ReviewFilter>()
        .AddLimit(Limit, limit => (limit.Concurrency, limit.ConcurrencyPerPartition) = (Concurrency, Concurrency / 4));

    private static void Review(string key) => File.OpenRead(Path.Combine(Folder, GetApproval(key))).Dispose();

    private async Task PrintAsync(string job, int pages, StepContext step)
    {
        var page = step.GetCheckpoint<int>();
        Write("begin");
        while (page < pages)
        {
            await Task.Delay(TimeSpan.FromSeconds(0.5), clock, step.CancellationToken);
            await step.CheckpointAsync(++page);
            Write("stored");
        }

        void Write(string what)
        {
            lock (Checkpoints)
            {
                Checkpoints.Value.Write(Encoding.UTF8.GetBytes($"{job}\t{what}\t{page}\t{clock.GetUtcNow().ToUnixTimeMilliseconds()}\n"));
            }
        }
    }
}

/// <summary>Makes a missing approval permanent.</summary>
internal sealed class ReviewFilter : IStepFilter
{
    public async Task InvokeAsync(StepCall call, Func<Task> next)
    {
        try
        {
            await next();
        }
        catch (FileNotFoundException)
        {
            throw MeshException.Refused("not-approved", "The job has no approval.");
        }
    }
}
