using Mesh;
using Mesh.Workflows;

namespace StoredData.Harbor;

/// <summary>The key decides what an instance waits for before its only step.</summary>
[MeshService("voyage"), AllowHttpControl]
public interface IVoyage : IWorkflow<string, string>, IWorkflowControl<string>
{
    ValueTask Clear(Clearance clearance);
}

public sealed record Clearance;

public sealed class Voyage : IWorkflowDefinition<string, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, string name, CancellationToken cancellationToken)
    {
        switch (name)
        {
            case "sleeping" or "overslept":
                await context.SleepAsync("anchor", TimeSpan.FromDays(1), cancellationToken);
                break;
            case "waiting" or "child" or "canceled" or "terminated" or "timed-out":
                await context.ReceiveAsync<Clearance>("clearance", cancellationToken);
                break;
            case "canceling":
                try
                {
                    await context.ReceiveAsync<Clearance>("clearance", cancellationToken);
                }
                finally
                {
                    await context.ReceiveAsync<Clearance>("return", CancellationToken.None);
                }

                break;
            case "calling":
                await context.To<ITug>(name).CallAsync("tow", tug => tug.Work("call-paused"));
                break;
            case "parent":
                return await context.To<IVoyage>("child").RunAsync("child", "child", cancellationToken: cancellationToken);
            case "refused":
                throw MeshException.Refused("no-berth", "The harbor is full.");
            case "blocked" when Crew.Site is not null:
                throw new InvalidOperationException("The chart is wrong.");
        }

        var options = new StepOptions { MaxAttempts = 2, Timeout = TimeSpan.FromHours(1), Limit = name.StartsWith("slot-") ? "locks" : null };
        await context.StepAsync(
            "sail", step => step.Services.GetRequiredService<Crew>().WorkAsync($"voyage-{name}", step.CancellationToken), options, cancellationToken);
        return name;
    }
}
