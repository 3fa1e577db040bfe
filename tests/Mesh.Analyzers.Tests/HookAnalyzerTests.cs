using Mesh.Tests.Support;

namespace Mesh.Analyzers.Tests;

[Fast]
public sealed class HookAnalyzerTests
{
    private const string Activated = "public ValueTask OnActivatedAsync(CancellationToken cancellationToken)";
    private const string Deactivating = "public ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken)";

    [Theory]
    [InlineData("class Room : IRoom, IKeyLifecycle { public async Task OnActivatedAsync(CancellationToken token) { } }", Activated)]
    [InlineData("class Room : IRoom, IKeyLifecycle { public async ValueTask OnActivateAsync(CancellationToken token) { } }", Activated)]
    [InlineData("class Room : IRoom, IKeyLifecycle { async ValueTask OnActivatedAsync(CancellationToken token) { } }", Activated)]
    [InlineData("class Room : IRoom, IKeyLifecycle { public async ValueTask OnDeactivatingAsync(CancellationToken token) { } }", Deactivating)]
    [InlineData("class Room : IRoom { public async Task OnDeactivateAsync() { } }", Deactivating)]
    [InlineData("class Room : IRoom { " + Activated + " => default; }", Activated)]
    [InlineData("class Base : IKeyLifecycle; class Room : Base, IRoom { " + Activated + " => default; }", Activated)]
    public async Task Method_ThatIsNoHook_WarnsWithTheSignature(string source, string signature)
    {
        var finding = Assert.Single(await AnalyzeAsync(source));

        Assert.Contains("warning MESH103", finding, StringComparison.Ordinal);
        Assert.Contains(signature, finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("class Room : IRoom, IKeyLifecycle { " + Activated + " => default; " + Deactivating + " => default; }")]
    [InlineData("class Room : IKeyLifecycle { ValueTask IKeyLifecycle.OnActivatedAsync(CancellationToken token) => OnActivate(); ValueTask OnActivate() => default; }")]
    [InlineData("abstract class Base : IRoom { " + Activated + " => default; } class Room : Base, IKeyLifecycle;")]
    [InlineData("[MeshService(\"user\")] interface IUser { Task OnActivated(); } class User : IUser { public async Task OnActivated() { } }")]
    [InlineData("class Window { public void OnActivated() { } }")]
    public async Task Method_ThatRunsOrIsNotOfAService_IsAccepted(string source) => Assert.Empty(await AnalyzeAsync(source));

    private static Task<string[]> AnalyzeAsync(string source) =>
        AnalyzerTests.AnalyzeAsync($"[MeshService(\"room\")] interface IRoom; {source}", new HookAnalyzer());
}
