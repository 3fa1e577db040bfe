using System.Text.Json.Serialization;
using Mesh;
using Microsoft.AspNetCore.Authorization;

namespace StoredData.Harbor;

public interface IWorker
{
    /// <summary>No sender passes <paramref name="tons"/>, so each stored call has the argument <c>$defaults</c>.</summary>
    Task Work(string name, int tons = 1, CancellationToken cancellationToken = default);
}

[JsonDerivedType(typeof(SealedArrival), "sealed")]
public record Arrival(string Name);

/// <summary>The messages of this event have the member <c>restricted</c>.</summary>
[Authorize]
public sealed record SealedArrival(string Name) : Arrival(Name);

/// <summary>A value of the request context.</summary>
public sealed record Flag(string Country);

/// <summary>Runs stateless jobs.</summary>
[MeshService("crane")]
public interface ICrane : IWorker;

public sealed class Crane(Crew crew, IMesh mesh) : ICrane
{
    public async Task Work(string name, int tons, CancellationToken cancellationToken)
    {
        if (Crew.Site is not null && name == "parent-running")
        {
            await mesh.SendAsync(
                messages => messages.Job<ICrane>(name).Enqueue(crane => crane.Work("parent-successor")), cancellationToken: cancellationToken);
        }
        else if (Crew.Site is not null && name == "caller-running")
        {
            await mesh.Get<IBerth>("callee").Enqueue(name, "caller-successor");
        }

        await crew.WorkAsync(name, cancellationToken);
    }
}

/// <summary>The fixtures have a pause of this service.</summary>
[MeshService("tug")]
public interface ITug : IWorker;

public sealed class Tug(Crew crew) : ITug
{
    public Task Work(string name, int tons, CancellationToken cancellationToken) => crew.WorkAsync(name, cancellationToken);
}

/// <summary>Receives messages, events and reminders.</summary>
[MeshService("berth")]
public interface IBerth : IWorker
{
    Task Enqueue(string id, string name);

    Task Remind(int seconds);

    [On<Arrival>]
    Task OnArrival(Arrival arrival, CancellationToken cancellationToken = default);
}

public sealed record Log
{
    public int Entries { get; init; }
}

public sealed class Berth(Crew crew, MeshKey key, IState<Log> state, IMessages messages, IReminders<IBerth> reminders) : IBerth
{
    public async Task Work(string name, int tons, CancellationToken cancellationToken)
    {
        await crew.WorkAsync(name, cancellationToken);
        state.Value = new() { Entries = state.Value.Entries + tons };
        if (name == "message-parent")
        {
            messages.To<IBerth>(key.Value).SendAfter(TimeSpan.FromDays(1), berth => berth.Work("message-successor"), name: "later");
        }
        else if (name == "message-deleting")
        {
            state.DeleteKey();
        }
    }

    public async Task Enqueue(string id, string name) => messages.Job<ICrane>(id).Enqueue(crane => crane.Work(name));

    public async Task Remind(int seconds) => reminders.Set("once", TimeSpan.FromSeconds(seconds), berth => berth.Work(key.Value));

    public Task OnArrival(Arrival arrival, CancellationToken cancellationToken) => Work(arrival.Name, tons: 1, cancellationToken);
}

/// <summary>The last two sites do not offer this service, so its work is neither admitted nor taken.</summary>
[MeshService("yard")]
public interface IYard : IWorker
{
    Task Follow();

    [On<Arrival>(ByRequest = true)]
    Task OnArrival(Arrival arrival);
}

public sealed class Yard(Crew crew, MeshKey key, IEvents events) : IYard
{
    public Task Work(string name, int tons, CancellationToken cancellationToken) => crew.WorkAsync(name, cancellationToken);

    public async Task Follow() => events.Subscribe<Arrival>(key.Value);

    public Task OnArrival(Arrival arrival) => crew.WorkAsync($"{arrival.Name} {arrival.GetType().Name}", CancellationToken.None);
}

/// <summary>A message to the route of the yard.</summary>
public sealed record Delivery(string Name);
