using Mesh;
using Mesh.Workflows;

namespace StoredData.Bakery;

/// <summary>The first bell wins against a nested race, whose contender still returns a result. The second bell ends the instance.</summary>
[MeshService("batch")]
public interface IBatch : IWorkflow<string, string>
{
    ValueTask Ring(Bell bell);
}

public sealed record Bell;

public sealed class Batch : IWorkflowDefinition<string, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, string dough, CancellationToken cancellationToken)
    {
        var winner = await context.RaceAsync(
            new RaceContenders { token => context.ReceiveAsync<Bell>("close", token), async token => await PrepareAsync(token) }, cancellationToken);
        await context.ReceiveAsync<Bell>("open", cancellationToken);
        return winner.AlsoCompleted is [var loser] && loser.TryGetResult(out string? result) ? result : "nothing";

        async Task<string> PrepareAsync(CancellationToken end)
        {
            try
            {
                // The outer race must wait for two levels of races, so the history of rye gets the mark $race-nested.
                await (dough == "rye"
                    ? context.RaceAsync([token => context.RaceAsync([RestAsync], token)], end)
                    : context.RaceAsync([RestAsync, token => context.StepAsync("knead", KneadAsync, token)], end));
                return "in time";
            }
            catch (RaceCanceledException canceled) when (canceled.Completed[0].TryGetResult(out string? kneaded))
            {
                return $"kneaded {kneaded}";
            }
            catch (OperationCanceledException)
            {
                return await context.StepAsync("chill", _ => $"chilled {dough}", CancellationToken.None);
            }
        }

        Task RestAsync(CancellationToken token) => context.SleepAsync("rest", TimeSpan.FromDays(1), token);

        Task<string> KneadAsync(StepContext step)
        {
            step.Services.GetRequiredService<Journal>().Write("knead", dough);
            return Task.FromResult(dough);
        }
    }
}

/// <summary>Runs a batch as a child.</summary>
[MeshService("order")]
public interface IOrder : IWorkflow<string, string>;

public sealed class Order : IWorkflowDefinition<string, string>
{
    public Task<string> RunAsync(IWorkflowContext context, string dough, CancellationToken cancellationToken) =>
        context.To<IBatch>(dough).RunAsync("batch", dough, cancellationToken: cancellationToken);
}
