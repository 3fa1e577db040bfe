using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

[MeshService("courier")]
public interface ICourier
{
    ValueTask Deliver(string parcel);

    ValueTask DeliverAfter(string parcel, TimeSpan delay);

    ValueTask<int> Count();
}

[MeshService("webhook")]
public interface IWebhook
{
    ValueTask Post(string body);
}

/// <summary>A cluster with the stored service <c>courier</c> and the stateless service <c>webhook</c>, beside its two workflows.</summary>
public abstract class PauseTest : CaseTest
{
    protected static readonly PauseTarget Courier = PauseTarget.Service("courier");
    protected static readonly PauseTarget CaseWorkflow = PauseTarget.Workflow("case");
    protected static readonly PauseTarget Carrier = PauseTarget.Limit(Limit);
    protected static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    protected PauseTest(ITestOutputHelper output)
        : base(output)
    {
        ConfigureMore = mesh => mesh.AddService<ICourier, CourierService>().AddService<IWebhook, WebhookService>();
        AddServices = services => services.AddSingleton(new Receiver(async value =>
        {
            Record(value);
            await OnReceived(value);
        }));
    }

    /// <summary>Runs in each method of the two services, after the method has recorded its effect.</summary>
    protected Func<string, Task> OnReceived { get; set; } = _ => Task.CompletedTask;

    /// <summary>Runs one step under the limit. The first letter of the key is the partition, and the effect is the key.</summary>
    protected Task<string> ShipAsync(Run run) => ShipAsync(run, TimeSpan.Zero);

    protected Task<string> ShipAsync(Run run, TimeSpan duration)
    {
        var key = run.Context.Key;
        return run.Context.StepAsync(
            "ship",
            async step =>
            {
                Record(key);
                await Task.Delay(duration, run.Clock, step.CancellationToken);
                return $"run {step.Run}";
            },
            new() { Limit = Limit, Partition = key[..1] },
            run.Token);
    }

    protected ValueTask SendAsync(string key, params string[] parcels) => Cluster.SendAsync(
        messages => Array.ForEach(parcels, parcel => messages.To<ICourier>(key).Send(courier => courier.Deliver(parcel))));

    protected ICase GetCase(string key) => Cluster.Get<ICase>(key);

    protected async Task StartCasesAsync(params string[] keys)
    {
        foreach (var key in keys)
        {
            await GetCase(key).StartAsync("input");
            await RunAsync(key);
        }
    }

    public sealed record Receiver(Func<string, Task> ReceiveAsync);

    public sealed record Parcels
    {
        public int Count { get; init; }
    }

    public sealed class CourierService(IState<Parcels> state, IReminders<ICourier> reminders, Receiver receiver) : ICourier
    {
        public async ValueTask Deliver(string parcel)
        {
            await receiver.ReceiveAsync(parcel);
            state.Value = new() { Count = state.Value.Count + 1 };
        }

        public ValueTask DeliverAfter(string parcel, TimeSpan delay)
        {
            reminders.Set(parcel, delay, courier => courier.Deliver(parcel));
            return default;
        }

        public ValueTask<int> Count() => new(state.Value.Count);
    }

    public sealed class WebhookService(Receiver receiver) : IWebhook
    {
        public ValueTask Post(string body) => new(receiver.ReceiveAsync(body));
    }
}
