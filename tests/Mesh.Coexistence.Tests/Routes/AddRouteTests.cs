using Mesh.Tests.Support;
using Microsoft.Extensions.Hosting;

namespace Mesh.Coexistence.Tests.Routes;

public sealed class AddRouteTests
{
    private interface INoContract
    {
        ValueTask Run();
    }

    [Fact]
    public void AddRoute_WithoutMessages_IsRefused() =>
        AssertRefused(mesh => mesh.AddRoute<Ledgers, ILedger>(_ => { }), "lists no message", "route.On<Deposit>");

    [Fact]
    public void AddRoute_MessageWithoutCall_IsRefused() =>
        AssertRefused(mesh => mesh.AddRoute<Ledgers, ILedger>(route => route.On<Read>(m => m.Key)), "On<Read>", "no Call");

    [Fact]
    public void AddRoute_TypeThatAnEarlierTypeHides_IsRefused() => AssertRefused(
        mesh => mesh.AddRoute<Ledgers, ILedger>(route => route.On<object>(_ => "a").Call((ledger, _) => ledger.Read()).On<Read>(m => m.Key)),
        "On<Read>",
        "On<Object>");

    [Fact]
    public void AddRoute_KeyTypeTwice_IsRefused() => AssertRefused(mesh => AddReads<Ledgers>(Ledgers.AddTo(mesh)), "Ledgers", "own key type");

    [Fact]
    public void AddRoute_ServiceTwice_IsRefused() => AssertRefused(mesh => AddReads<Read>(Ledgers.AddTo(mesh)), "'ledger'", "one AddRoute");

    [Fact]
    public void AddRoute_InterfaceIsNoContract_IsRefused() => AssertRefused(
        mesh => mesh.AddRoute<Ledgers, INoContract>(route => route.On<Read>(m => m.Key).Call((service, _) => service.Run())),
        "INoContract",
        "MeshService");

    private static void AddReads<TKey>(MeshBuilder mesh) =>
        mesh.AddRoute<TKey, ILedger>(route => route.On<Read>(m => m.Key).Call((ledger, _) => ledger.Read()));

    private static void AssertRefused(Action<MeshBuilder> configure, params string[] parts) =>
        Mentions.All(Assert.ThrowsAny<Exception>(() => Host.CreateEmptyApplicationBuilder(new()).AddMesh(configure)).Message, parts);
}
