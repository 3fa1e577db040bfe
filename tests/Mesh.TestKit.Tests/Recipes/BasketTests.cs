using System.Collections.Immutable;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Recipes;

// recipe: docs/guides/testing.md
[MeshService("basket")]
public interface IBasket
{
    [ReadOnly]
    ValueTask<Contents> Show();

    ValueTask Add(string sku);

    ValueTask Empty();
}

public sealed record Contents
{
    public ImmutableList<string> Lines { get; init; } = [];
}

public sealed class BasketService(IState<Contents> state, IReminders<IBasket> reminders) : IBasket
{
    public ValueTask<Contents> Show() => new(state.Value);

    public ValueTask Add(string sku)
    {
        state.Value = new() { Lines = state.Value.Lines.Add(sku) };
        reminders.Set("empty", TimeSpan.FromHours(1), basket => basket.Empty());
        return default;
    }

    public ValueTask Empty()
    {
        state.Clear();
        return default;
    }
}
// end recipe

// recipe: docs/guides/testing.md
public sealed class BasketTests(ITestOutputHelper output)
{
    [Fact]
    public async Task AddStoresTheLine()
    {
        var state = new FakeState<Contents>();
        var basket = new BasketService(state, new FakeReminders<IBasket>(new FakeTimeProvider()));

        await basket.Add("tea");

        Assert.Equal(["tea"], state.Value.Lines);
    }

    [Fact]
    public async Task StateAndRemindersSurviveACrash()
    {
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 3, clock, mesh => mesh.AddService<IBasket, BasketService>(),
            new() { Log = output.WriteLine });
        await cluster.Get<IBasket>("anna").Add("tea");

        await cluster.KillOwnerOf<IBasket>("anna");                                  // like SIGKILL
        Assert.Equal(["tea"], (await cluster.Get<IBasket>("anna").Show()).Lines);    // another node answers

        await cluster.AdvanceAsync(TimeSpan.FromHours(1));                           // runs the reminder
        Assert.Empty((await cluster.Get<IBasket>("anna").Show()).Lines);
    }
}
// end recipe
