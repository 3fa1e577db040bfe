using System.Globalization;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>A service sees nothing of its caller but the request, on whichever node it runs, and changes nothing of it.</summary>
public sealed class CallersContextTests(ITestOutputHelper output)
{
    private static readonly AsyncLocal<string?> Tenant = new();

    [MeshService("place")]
    public interface IPlace
    {
        ValueTask<string> Show();

        [ReadOnly]
        ValueTask<string> Read();

        [ReadOnly]
        IAsyncEnumerable<string> Stream();
    }

    [MeshService("kept-place")]
    public interface IKeptPlace : IPlace;

    [Fact]
    public async Task AServiceSeesTheSameOnEveryNode()
    {
        Tenant.Value = "started"; // nodes must not keep this either
        await using var cluster = await MeshTestCluster.StartAsync(
            2,
            TimeProvider.System,
            mesh => mesh.AddService<IPlace, Place>().AddService<IKeptPlace, KeptPlace>().AddService<Handler>("handler").AddService<Actor>("actor"),
            new() { Log = output.WriteLine });
        var before = CultureInfo.CurrentCulture;
        var callers = WithPoint(",");
        CultureInfo.CurrentCulture = callers;
        Tenant.Value = "acme";
        try
        {
            var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
            var seen = new HashSet<string>();
            foreach (var key in Enumerable.Range(0, 12).Select(key => $"{key}"))
            {
                foreach (var place in new[] { mesh.Get<IPlace>(key), mesh.Get<IKeptPlace>(key) })
                {
                    seen.Add(await place.Show());
                    seen.Add(await place.Read());
                    await foreach (var item in place.Stream())
                    {
                        seen.Add(item);
                    }
                }

                foreach (var service in new[] { "handler", "actor" })
                {
                    var result = await cluster.Nodes[0].Services.GetRequiredService<MeshClient>().SendAsync(service, key, default);
                    seen.Add(Encoding.UTF8.GetString(result.Payload.Span));
                }
            }

            Assert.Equal([string.Create(before, $"{1.5m} for nobody, no context")], seen);
            Assert.Equal(("acme", callers), (Tenant.Value, CultureInfo.CurrentCulture));
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    /// <summary>Returns what this code sees, and then leaves something to whoever uses the thread next.</summary>
    private static string Look()
    {
        var seen = $"{1.5m} for {Tenant.Value ?? "nobody"}, {SynchronizationContext.Current?.GetType().Name ?? "no context"}";
        Tenant.Value = "the service";
        CultureInfo.CurrentCulture = WithPoint("·");
        return seen;
    }

    private static CultureInfo WithPoint(string point)
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = point;
        return culture;
    }

    internal class Place : IPlace
    {
        public ValueTask<string> Show() => new(Look());

        public ValueTask<string> Read() => new(Look());

        public async IAsyncEnumerable<string> Stream()
        {
            yield return Look();
            await Task.Yield();
        }
    }

    internal sealed class KeptPlace(IState<Note> state) : Place, IKeptPlace
    {
        public override string ToString() => $"{state}";
    }

    internal sealed record Note;

    internal sealed class Handler : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes(Look())));
    }

    internal sealed class Actor : KeyedActor
    {
        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes(Look())));
    }
}
