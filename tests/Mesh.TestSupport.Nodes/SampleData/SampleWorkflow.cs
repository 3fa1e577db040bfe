using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Support;

[MeshService("delivery")]
[AllowHttpQueries]
internal interface IDelivery : IWorkflow<DeliveryOrder, string>
{
    ValueTask Pay(DeliveryPayment payment);
}

/// <param name="Item">Any text, or one of the constants of <see cref="SampleWorkflow"/>.</param>
/// <param name="Labels">The number of additional steps.</param>
internal sealed record DeliveryOrder(string Item, int Labels = 0);

internal sealed record DeliveryPayment(int Cents);

/// <summary>Packs an item and waits for the payment. Special items lead to the situations that operators have to handle.</summary>
internal sealed class SampleWorkflow : IWorkflowDefinition<DeliveryOrder, string>
{
    /// <summary>Waits for a child and for a step that keeps failing.</summary>
    public const string Troubled = "troubled";

    /// <summary>Is blocked by an exception.</summary>
    public const string Buggy = "buggy";

    /// <summary>Waits for two payments, and only polls the first.</summary>
    public const string Forgetful = "forgetful";

    /// <summary>Waits for the payment even after a cancellation.</summary>
    public const string Patient = "patient";

    /// <summary>Fails, and no step is the cause.</summary>
    public const string Forbidden = "forbidden";

    /// <summary>The message of the workflow's exceptions, which only operators may see.</summary>
    public const string Secret = "password <img src=x> rejected";

    public static Task<StoredStateHost> StartHostAsync(string hocon = "") =>
        StoredStateHost.StartAsync(hocon, addServices: mesh => mesh.AddWorkflow<IDelivery, SampleWorkflow>());

    /// <summary>Starts an instance, and returns when it is blocked or waits.</summary>
    public static async Task<IDelivery> StartAsync(StoredStateHost host, string key, string item = "tea", int labels = 0)
    {
        var delivery = host.Services.GetRequiredService<IMesh>().Get<IDelivery>(key);
        await delivery.StartAsync(new(item, labels));
        await Eventually.Async(async () => IsSettled(await delivery.GetStatusAsync()), () => $"{key} is still busy", Patience);
        return delivery;

        static bool IsSettled(WorkflowStatus<string> status) =>
            status.Phase != WorkflowPhase.Running || status.Open.Any(open => open.Kind == WorkflowOperationKind.Receive || open.FailedAttempts > 0);
    }

    public async Task<string> RunAsync(IWorkflowContext context, DeliveryOrder input, CancellationToken cancellationToken)
    {
        var box = await context.StepAsync("pack", _ => Task.FromResult($"box of {input.Item}"), cancellationToken: cancellationToken);
        for (var label = 0; label < input.Labels; label++)
        {
            await context.StepAsync($"label {label}", _ => Task.CompletedTask, cancellationToken: cancellationToken);
        }

        if (input.Item == Buggy)
        {
            throw new InvalidOperationException(Secret);
        }

        if (input.Item == Forbidden)
        {
            throw MeshException.Refused("forbidden-item", "The item cannot be delivered.");
        }

        if (input.Item == Troubled)
        {
            var options = new StepOptions { RetryDelay = TimeSpan.FromMinutes(30) };
            await Task.WhenAll(
                context.To<IDelivery>($"{context.Key}/gift").RunAsync("gift", new DeliveryOrder("mug"), cancellationToken),
                context.StepAsync("notify", _ => Task.FromException(new IOException(Secret)), options, cancellationToken));
        }

        if (input.Item == Forgetful)
        {
            var deposit = context.ReceiveAsync<DeliveryPayment>("deposit", cancellationToken);
            var rest = await context.ReceiveAsync<DeliveryPayment>("rest", cancellationToken);
            return $"{box} for {rest.Cents}, {deposit.Status}";
        }

        var payment = await context.ReceiveAsync<DeliveryPayment>("payment", input.Item == Patient ? CancellationToken.None : cancellationToken);
        return $"{box} for {payment.Cents}";
    }
}
