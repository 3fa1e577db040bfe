using Mesh.Inspection;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>background job</c> and <c>cancel</c>. A job has arguments and errors, so neither command is for viewers.</summary>
internal static class JobCommands
{
    private static readonly ArgumentDefinition[] Arguments =
    [
        StoreAccess.Service("the name of the job's service"),
        ArgumentDefinition.Positional("id", "the job's ID, which \"background show\" lists as its key"),
    ];

    public static CommandDefinition Show { get; } =
        new("job", "Shows the state or the end of a job.", [.. Arguments], context => ShowAsync(context).ExplainFailuresAsync());

    public static CommandDefinition Cancel { get; } =
        new("cancel", "Cancels a job, even if it is running.", [.. Arguments], context => CancelAsync(context).ExplainFailuresAsync());

    private static async IAsyncEnumerable<Output> ShowAsync(CommandContext context)
    {
        yield return WorkOutput.Describe(await GetJobAsync(context));
    }

    private static async IAsyncEnumerable<Output> CancelAsync(CommandContext context)
    {
        StoreAccess.GetStore(context);
        var (service, id) = (context.Arguments.Required("service"), context.Arguments.Required("id"));
        if (!await context.Services.GetRequiredService<JobCanceler>().CancelAsync(new(service, id), CancellationToken.None))
        {
            var job = await GetJobAsync(context);
            throw new CommandFailedException($"Nothing was canceled: the job {id} of {service} has the state {EnumNames.Of(job.State)}.");
        }

        yield return new(
            WorkOutput.ToNode(new { Service = service, Id = id, Canceled = true }),
            [Output.LineOf($"Canceled the job {id} of {service}. A running method continues until it observes its cancellation token.")]);
    }

    private static async Task<MeshJob> GetJobAsync(CommandContext context)
    {
        StoreAccess.GetStore(context);
        var (service, id) = (context.Arguments.Required("service"), context.Arguments.Required("id"));
        return await context.Services.GetRequiredService<JobReader>().FindAsync(new(service, id), context.Cancellation)
            ?? throw new CommandFailedException(
                $"Unknown job: {service} has no job with the ID {id}, and no record of its end. The job may still have run, because records "
                + "expire. Check the service, and include the tenant's prefix in the ID.");
    }
}
