using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Outbox;
using Mesh.Benchmarks.Contenders.Typed;
using Mesh.Benchmarks.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Backlogs;

/// <summary>Runs <see cref="JobCounter.RunAsync"/> for each message.</summary>
[MeshService("receiver")]
internal interface IBacklogReceiver
{
    ValueTask ReceiveAsync(int number, int milliseconds);
}

/// <summary>Sends each job as a message to one of 1,000 keys.</summary>
internal sealed class MessageBacklogNode(IHost host, ContenderPlace place) : MeshContenderNode(host, place, idempotent: null), IJobNode
{
    private const int Keys = 1_000;

    internal IServiceProvider Services { get; } = host.Services;

    /// <summary>Adds a receiver that changes its state. The timeout lets <see cref="CreateBacklog"/> hold its methods.</summary>
    internal static void AddStateReceiver(MeshBuilder mesh) => mesh
        .AddService<EchoHandler>(Service)
        .AddService<IBacklogReceiver, StateReceiver>(receiver => receiver.BackgroundTimeout = TimeSpan.FromHours(1));

    /// <summary>Adds a receiver that holds one of the application's connections while it works.</summary>
    internal static void AddTableReceiver(MeshBuilder mesh) =>
        mesh.UseDbContext<OrdersDb>().AddService<EchoHandler>(Service).AddService<IBacklogReceiver, TableReceiver>();

    /// <inheritdoc/>
    public async Task EnqueueAsync(IEnumerable<int> numbers, int milliseconds)
    {
        foreach (var number in numbers)
        {
            await SendMessagesAsync([number], milliseconds);
        }
    }

    /// <summary>Sends messages in one transaction.</summary>
    internal ValueTask SendMessagesAsync(int[] numbers, int milliseconds) => Services.GetRequiredService<IMesh>().SendAsync(
        messages =>
        {
            foreach (var number in numbers)
            {
                messages.To<IBacklogReceiver>($"{number % Keys}").Send(receiver => receiver.ReceiveAsync(number, milliseconds));
            }
        },
        new SendOptions { MessageId = $"{numbers[0]}" });

    /// <summary>Only for the probes.</summary>
    protected override ValueTask<RequestResult> SendAsync(string key, byte[] payload) =>
        Services.GetRequiredService<MeshClient>().SendAsync(Service, key, payload, Options);

    private sealed class StateReceiver(IState<Order> state) : IBacklogReceiver
    {
        public async ValueTask ReceiveAsync(int number, int milliseconds)
        {
            await JobCounter.RunAsync(number, milliseconds);
            state.Value = Order.Sample with { Count = number };
        }
    }

    private sealed class TableReceiver(IMeshDb<OrdersDb> db) : IBacklogReceiver
    {
        public async ValueTask ReceiveAsync(int number, int milliseconds)
        {
            await db.Context.Database.ExecuteSqlAsync($"insert into orders values ({Guid.CreateVersion7()}, 'ann', 'tea', {number})");
            await JobCounter.RunAsync(number, milliseconds);
        }
    }
}
