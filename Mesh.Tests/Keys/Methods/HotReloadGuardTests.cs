using System.Reflection;
using System.Reflection.Metadata;
using System.Text.Json.Serialization;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Keys;

public sealed class HotReloadGuardTests
{
    private readonly StateInMemory<Before.Cart> _state = new();
    private readonly HotReloadGuard _guard;
    private readonly TypedService _service;
    private Type _currentCart = typeof(Before.Cart); // a test can't edit a loaded type, so another type stands in for the edited one

    public HotReloadGuardTests()
    {
        _guard = new(_ => HotReloadGuard.DescribeMembers(_currentCart));
        _guard.Track(typeof(Before.Cart));
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(ICart), typeof(CartService)).Class!;
        _service = TestServices.Create(service, new ServiceCollection().BuildServiceProvider(), 1_000, TimeProvider.System, _guard);
    }

    [Fact]
    public void Assembly_Always_RegistersTheHandler()
    {
        var handler = Assert.Single(typeof(IMesh).Assembly.GetCustomAttributes<MetadataUpdateHandlerAttribute>()).HandlerType;

        Assert.NotNull(handler.GetMethod("UpdateApplication", BindingFlags.Public | BindingFlags.Static, [typeof(Type[])]));
    }

    [Fact]
    public async Task Call_MembersUnchanged_Runs()
    {
        _guard.DetectChanges();

        Assert.Equal(Reason.None, (await CallAsync("add")).Reason);
        Assert.False(_state.IsEmpty);
    }

    [Fact]
    public async Task Call_MemberAdded_RefusesChangesAndAllowsReads()
    {
        _currentCart = typeof(After.Cart);
        _guard.DetectChanges();

        Mentions.All((await CallAsync("add")).Detail, "restart-required", "Cart", "Restart");
        Assert.Equal(Reason.UnknownMethod, (await CallAsync("add", isDeferred: true)).Reason);
        Assert.Equal(Reason.None, (await CallAsync("count")).Reason);
        Assert.True(_state.IsEmpty);
    }

    [Fact]
    public void DescribeMembers_MemberHasAJsonName_IncludesThatName() =>
        Assert.Contains("\"bonus\"", HotReloadGuard.DescribeMembers(typeof(After.Cart)), StringComparison.Ordinal);

    private ValueTask<Reply> CallAsync(string method, bool isDeferred = false) => _service.HandleAsync(
        new Request("cart", "a", TypedCall.ToPayload(method, default), TimeSpan.FromSeconds(5))
        {
            Kind = isDeferred ? RequestKind.Message : RequestKind.Call,
        },
        _state,
        default);

    [MeshService("cart")]
    public interface ICart
    {
        ValueTask Add();

        [ReadOnly]
        ValueTask<int> Count();
    }

    public static class Before
    {
        public sealed class Cart
        {
            public int Count { get; set; }
        }
    }

    public static class After
    {
        public sealed class Cart
        {
            public int Count { get; set; }

            [JsonPropertyName("bonus")]
            public int Points { get; set; }
        }
    }

    internal sealed class CartService(IState<Before.Cart> state) : ICart
    {
        public ValueTask Add()
        {
            state.Value.Count++;
            return default;
        }

        public ValueTask<int> Count() => new(state.Value.Count);
    }
}
