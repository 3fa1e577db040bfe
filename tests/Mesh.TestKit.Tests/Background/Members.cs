namespace Mesh.TestKit.Tests.Background;

public sealed record Announced(string Text);

public sealed record Profile
{
    public string Name { get; init; } = "";

    public int Announcements { get; init; }

    public long LastNumber { get; init; }
}

[MeshService("members")]
public interface IMembers
{
    ValueTask Rename(string name);

    ValueTask Follow(string[] channels);

    ValueTask Announce(string channel);

    ValueTask Delete(string? thenFollow = null);

    ValueTask DeleteAndFail();

    [On<Announced>(ByRequest = true)]
    ValueTask Note(MeshEvent<Announced> announced);

    [ReadOnly]
    ValueTask<Profile> Show();
}

public sealed class MembersService(IState<Profile> state, IEvents events) : IMembers
{
    public ValueTask Rename(string name)
    {
        state.Value = state.Value with { Name = name };
        return default;
    }

    public ValueTask Follow(string[] channels)
    {
        Array.ForEach(channels, events.Subscribe<Announced>);
        return default;
    }

    public ValueTask Announce(string channel)
    {
        events.Publish(channel, new Announced("hello"));
        return default;
    }

    public ValueTask Delete(string? thenFollow)
    {
        state.DeleteKey();
        return thenFollow is null ? default : Follow([thenFollow]);
    }

    public ValueTask DeleteAndFail()
    {
        state.DeleteKey();
        throw MeshException.Refused("no", "Not today.");
    }

    public ValueTask Note(MeshEvent<Announced> announced)
    {
        state.Value = state.Value with { Announcements = state.Value.Announcements + 1, LastNumber = announced.Number };
        return default;
    }

    public ValueTask<Profile> Show() => new(state.Value);
}
