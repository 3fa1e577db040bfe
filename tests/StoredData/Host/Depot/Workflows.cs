using Mesh;
using Mesh.Workflows;

namespace StoredData.Depot;

public sealed class ShipmentWorkflow(Partners partners) : IWorkflowDefinition<Consignment, Parcel>
{
    private static readonly StepOptions Patient = new() { MaxAttempts = 3, RetryDelay = TimeSpan.FromMinutes(1), Timeout = TimeSpan.FromMinutes(5) };

    public async Task<Parcel> RunAsync(IWorkflowContext context, Consignment consignment, CancellationToken cancellationToken)
    {
        var key = context.Key;
        var labelledAt = await context.StepAsync("label", step => partners.CallAsync("label", key, step), cancellationToken);
        var collectedAt = await context.StepAsync("collect", step => partners.CallAsync("collect", key, step), options: Patient, cancellationToken);
        if (consignment.SignBy is not { } signBy)
        {
            return new(labelledAt, collectedAt, SignedBy: null);
        }

        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // The stored histories come from this code, which is older than RaceAsync.
        var signature = context.ReceiveAsync<Signature>("signature", race.Token);
        var winner = await Task.WhenAny(signature, context.SleepUntilAsync("deadline", signBy, race.Token));
        race.Cancel();
        await winner; // throws if the instance was cancelled
        return winner == signature ? new(labelledAt, collectedAt, (await signature).Name) : throw MeshException.Refused("lost", "Nobody has signed.");
    }
}

public sealed class SubscriptionWorkflow(Partners partners) : IWorkflowDefinition<Plan, Tally>
{
    public Task<Tally> RunAsync(IWorkflowContext context, Plan plan, CancellationToken cancellationToken)
    {
        var key = context.Key;
        return context.LoopAsync("weeks", state: new Tally(0, 0), condition: tally => tally.Weeks < plan.Weeks, body: async (round, tally) =>
        {
            await round.StepAsync("remind", step => partners.CallAsync($"remind-{tally.Weeks}", key, step));
            var pickup = await round.ReceiveAsync<Pickup>("pickup", cancellationToken);
            await round.To<IStock>(plan.Sku).CallAsync("take", item => item.Take(pickup.Count));
            return new Tally(tally.Weeks + 1, tally.Items + pickup.Count);
        });
    }
}

public sealed class StocktakeWorkflow(Partners partners) : IWorkflowDefinition<Stocktake>
{
    public async Task RunAsync(IWorkflowContext context, Stocktake stocktake, CancellationToken cancellationToken)
    {
        var key = context.Key;
        var counts = await Task.WhenAll(stocktake.Aisles.Select(aisle =>
            context.StepAsync($"count {aisle}", step => partners.CallAsync($"count-{aisle}", key, step))));
        context.To(stocktake.ReportTo).Send("report", channel => channel.Send($"{counts.Length} aisles counted"));
        context.Publish(name: "notice", value: new Notice("counted"), topicKey: $"{key}/result");
    }
}
