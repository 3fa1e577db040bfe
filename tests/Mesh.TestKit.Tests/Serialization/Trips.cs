using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodaTime;
using NodaTime.Serialization.SystemTextJson;

namespace Mesh.TestKit.Tests;

/// <summary>A contract with types of a library that <c>System.Text.Json</c> doesn't know.</summary>
[MeshService("trips")]
internal interface ITrips
{
    ValueTask<Trip> Plan(LocalDate day, Duration flight);

    ValueTask Move(LocalDate from, Period by);

    [ReadOnly]
    ValueTask<Trip?> On(LocalDate day);

    [ReadOnly]
    IAsyncEnumerable<LocalDate> Days();
}

internal sealed record Trip(LocalDate Day, Duration Flight);

internal sealed record Trips
{
    public ImmutableList<Trip> All { get; init; } = [];
}

/// <summary>Plans each trip again a year later, by a reminder. A trip that is moved is moved by a message.</summary>
internal sealed class TripsService(MeshKey key, IState<Trips> state, IMessages messages, IReminders<ITrips> reminders) : ITrips
{
    public ValueTask<Trip> Plan(LocalDate day, Duration flight)
    {
        var trip = new Trip(day, flight);
        state.Value = new() { All = state.Value.All.Add(trip) };
        reminders.Set("again", TimeSpan.FromDays(1), trips => trips.Move(day, Period.FromYears(1)));
        return new(trip);
    }

    public ValueTask Move(LocalDate from, Period by)
    {
        var moved = state.Value.All.First(trip => trip.Day == from);
        state.Value = new() { All = state.Value.All.Remove(moved) };
        messages.To<ITrips>(key.Value).Send(trips => trips.Plan(from + by, moved.Flight));
        return default;
    }

    public ValueTask<Trip?> On(LocalDate day) => new(state.Value.All.Find(trip => trip.Day == day));

    public IAsyncEnumerable<LocalDate> Days() => state.Value.All.Select(trip => trip.Day).ToAsyncEnumerable();
}

/// <summary>The JSON that every node and caller of <see cref="ITrips"/> needs.</summary>
internal static class TripsJson
{
    public static void Configure(JsonSerializerOptions json) => json.ConfigureForNodaTime(DateTimeZoneProviders.Tzdb);
}

[MeshService("posts")]
internal interface IPosts
{
    ValueTask<Post> Write(Post post);
}

internal sealed record Post(string Text, DayOfWeek Day);

internal sealed class PostsService : IPosts
{
    public ValueTask<Post> Write(Post post) => new(post with { Text = $"{post.Text}!" });
}

/// <summary>A generated context that has only some of a contract's types.</summary>
[JsonSerializable(typeof(Post))]
internal sealed partial class PostsJson : JsonSerializerContext;
