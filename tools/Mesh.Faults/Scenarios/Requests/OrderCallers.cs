using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Akka.Configuration;
using Mesh.Faults.Networks;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Callers of <c>orders</c> with the contract before a deployment and with the next one, in C# and over HTTP, until they are disposed of. The C#
/// callers are in a node of this process, which offers nothing itself.
/// </summary>
internal sealed class OrderCallers : IAsyncDisposable
{
    private const int Count = 3;
    private const int Keys = 100;

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(20);
    private static readonly RequestOptions Options = new() { Deadline = TimeSpan.FromSeconds(5) };

    private readonly IHost _host;
    private readonly Gateways _gateways;
    private readonly HttpClient _http = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _misread = [];
    private readonly ConcurrentQueue<string> _failed = [];
    private Task _all = Task.CompletedTask;
    private long _number;
    private int _answers;
    private int _unknownMethods;
    private int _newMethods;

    private OrderCallers(IHost host, IEnumerable<Uri> gateways) => (_host, _gateways) = (host, new Gateways(gateways));

    /// <summary>Answers that were not those of the call: a sentence for each.</summary>
    internal IReadOnlyCollection<string> Misread => _misread;

    /// <summary>Calls without a result, except those of the new method that ended as <c>unknown-method</c>.</summary>
    internal IReadOnlyCollection<string> Failed => _failed;

    /// <summary>How many calls were answered.</summary>
    internal int Answers => _answers;

    /// <summary>How many calls of the new method ended as <c>unknown-method</c>, and how many were answered.</summary>
    internal (int Unknown, int Answered) NewMethod => (_unknownMethods, _newMethods);

    /// <summary>Starts the node, waits until it is ready, and begins to call.</summary>
    /// <param name="address">Where the node listens.</param>
    /// <param name="seeds">The seeds of the cluster, separated by commas.</param>
    /// <param name="gateways">The gateways to call through.</param>
    internal static async Task<OrderCallers> StartAsync(NodeAddress address, string seeds, IEnumerable<Uri> gateways)
    {
        seeds = string.Join(", ", seeds.Split(',').Select(seed => $"\"{seed}\""));
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.ClearProviders();
        builder.Services.AddMesh(ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture, $$"""
            mesh.node { name = caller, hostname = "{{address.Host}}", port = {{address.Control}}, data-port = {{address.Data}}, seeds = [{{seeds}}] }
            mesh.tls.allow-unauthenticated-peers = on
            petabridge.cmd.port = {{address.Pbm}}
            """)), null, Safeguards.All);
        var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync();
        var callers = new OrderCallers(host, gateways);
        callers.Begin(host.Services.GetRequiredService<IMesh>());
        return callers;
    }

    /// <summary>Stops calling, and waits for the last answers.</summary>
    internal async Task EndAsync()
    {
        await _stop.CancelAsync();
        await _all;
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        await _host.StopAsync();
        _host.Dispose();
        _gateways.Dispose();
        _http.Dispose();
        _stop.Dispose();
    }

    private void Begin(IMesh mesh) => _all = Task.WhenAll(
        RepeatAsync("old C#", async (number, key, item) =>
        {
            var orders = mesh.Get<IOrders>(key, Options);
            Compare("old C#", number, item, IsRead(number) ? await orders.Check(number, item) : await orders.Put(number, item));
        }),
        RepeatAsync("new C#", async (number, key, item) =>
        {
            var orders = mesh.Get<INextOrders>(key, Options);
            Compare("new C#", number, item, IsRead(number) ? await orders.Check(number, item, Count) : await orders.Put(number, item, Count));
        }),
        RepeatAsync("old HTTP", async (number, key, item) =>
            Compare("old HTTP", number, item, await AskAsync<Order>(number, key, new { number, item }, $"number={number}&item={item}"))),
        RepeatAsync("new HTTP", async (number, key, item) =>
            Compare("new HTTP", number, item, await AskAsync<NextOrder>(
                number, key, new { number, item, count = Count }, $"number={number}&item={item}&count={Count}"))),
        RepeatAsync("new method", async (_, key, _) =>
        {
            await mesh.Get<INextOrders>(key, Options).Last();
            Interlocked.Increment(ref _newMethods);
        }));

    private static bool IsRead(long number) => number % 2 == 0;

    private static bool IsUnknownMethod(Exception exception) => exception is MeshException { Code: "unknown-method" }
        || (exception is HttpRequestException { StatusCode: HttpStatusCode.NotFound } && exception.Message.Contains("unknown-method", StringComparison.Ordinal));

    private async Task RepeatAsync(string caller, Func<long, string, string, Task> ask)
    {
        using var timer = new PeriodicTimer(Between);
        while (!_stop.IsCancellationRequested)
        {
            await timer.WaitForNextTickAsync();
            var number = Interlocked.Increment(ref _number);
            try
            {
                await ask(number, $"key-{number % Keys}", $"item-{number}");
                Interlocked.Increment(ref _answers);
            }
            catch (MeshException unknown) when (unknown.Code == "unknown-method" && caller == "new method")
            {
                Interlocked.Increment(ref _unknownMethods);
            }
            catch (Exception unknown) when (caller.StartsWith("new ", StringComparison.Ordinal) && IsUnknownMethod(unknown))
            {
                // An old node refuses a call whose argument it would drop.
            }
            catch (Exception fault) when (fault is MeshException or JsonException || HttpFaults.IsUnanswered(fault))
            {
                _failed.Enqueue($"{caller}: {fault.Message}");
            }
        }
    }

    /// <summary>Asks through a gateway that is ready: GET with a query for what only reads, otherwise POST with JSON.</summary>
    private async Task<T> AskAsync<T>(long number, string key, object arguments, string query)
    {
        var gateway = _gateways.For((int)(number % int.MaxValue)).First().Address;
        using var answer = IsRead(number)
            ? await _http.GetAsync(new Uri(gateway, $"/v1/services/orders/{key}/check?{query}"))
            : await _http.PostAsJsonAsync(new Uri(gateway, $"/v1/services/orders/{key}/put"), arguments);
        return answer.StatusCode == HttpStatusCode.OK
            ? (await answer.Content.ReadFromJsonAsync<T>())!
            : throw new HttpRequestException($"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}", null, answer.StatusCode);
    }

    private void Compare(string caller, long number, string item, Order order)
    {
        if (order.Number != number || order.Item != item)
        {
            _misread.Enqueue($"{caller}: {number} {item} became {order}");
        }
    }

    /// <summary>Another count means that a node has run the call without its argument.</summary>
    private void Compare(string caller, long number, string item, NextOrder order)
    {
        if (order.Number != number || order.Item != item || order.Count != Count)
        {
            _misread.Enqueue($"{caller}: {number} {item} {Count} became {order}");
        }
    }
}
