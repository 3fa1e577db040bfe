using Mesh.TestKit.Tests.Live;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

/// <summary>A caller without access leaves no trace on a key, and learns nothing from it.</summary>
public sealed class DenialTests(ITestOutputHelper output) : JournalTest(output)
{
    private static readonly RequestOptions Repeatable = new() { RequestId = "order-17" };

    private readonly Observer _observer = new();

    [MeshService("vault")]
    public interface IVault
    {
        ValueTask<string> Open();

        [MeshInternal]
        ValueTask<string> IssueSecret();
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("memory")]
    public async Task ADeniedCallNeitherActivatesTheKeyNorUsesUpItsRequestId(string state)
    {
        await StartVaultAsync(state);

        var denial = await Assert.ThrowsAsync<MeshException>(
            () => Cluster.WithContext(new Caller("rival")).Get<IVault>("acme", Repeatable).Open().AsTask());

        Assert.Equal(Reason.Forbidden, denial.Reason);
        Assert.Empty(_observer.Events);
        Assert.All(Cluster.Database.Tables.AllRows, row => Assert.Equal(0, row.Value.Stored.Version));
        Assert.Equal("activated without a context", await Cluster.WithContext(Acme).Get<IVault>("acme", Repeatable).Open());
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("memory")]
    public async Task AnHttpCallerDoesNotGetTheReplyOfAnInternalMethodByRepeatingItsId(string state)
    {
        await StartVaultAsync(state);
        var acme = Cluster.WithContext(Acme);
        Assert.Equal("secret", await acme.Get<IVault>("acme", Repeatable).IssueSecret());

        var failure = await Assert.ThrowsAsync<MeshException>(
            () => acme.Get<IVault>("acme", Repeatable with { IsExternal = true }).IssueSecret().AsTask());

        Assert.Equal(Reason.UnknownMethod, failure.Reason);
    }

    private Task StartVaultAsync(string state) => StartAsync(
        1,
        mesh => mesh.AddFilter<TenantFilter>().AddService<IVault, VaultService>(),
        services => services.AddSingleton(_observer),
        $"mesh.services.vault.state = {state}");

    private sealed class TenantFilter(IMeshContext<Caller> caller) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
            call.Key == caller.Value.Tenant ? next(call) : throw MeshException.Forbidden("The key belongs to another tenant.");
    }

    private sealed class VaultService(IState<Journal> state, IMeshContext<Caller> caller, Observer observer) : IVault, IKeyLifecycle
    {
        public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
        {
            observer.Events.Enqueue("activated");
            state.Value = new([caller.TryGetValue(out _) ? "activated with a context" : "activated without a context"]);
            return default;
        }

        public ValueTask<string> Open() => new(state.Value.Lines[0]);

        public ValueTask<string> IssueSecret() => new("secret");
    }
}
