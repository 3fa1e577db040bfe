using Mesh;
using Microsoft.AspNetCore.Authorization;

namespace StoredData.Hotel;

[MeshService("room")]
public interface IRoom
{
    ValueTask Note(string text);

    ValueTask Air();

    /// <summary>The store lists the rooms as subscribers of this topic.</summary>
    [On<Complaint>]
    ValueTask OnComplaint(Complaint complaint);

    [ReadOnly]
    ValueTask<string[]> Show();
}

public sealed record Room
{
    public string[] Notes { get; init; } = [];
}

public sealed record Complaint(string Text);

public sealed class RoomService(IState<Room> state, IMeshContext<MeshUser> user) : IRoom
{
    public ValueTask Note(string text)
    {
        var author = user.TryGetValue(out var caller) ? $" by {caller.ToPrincipal().Identity?.Name}" : "";
        state.Value = new() { Notes = [.. state.Value.Notes, text + author] };
        return default;
    }

    public ValueTask Air() => Note("aired");

    public ValueTask OnComplaint(Complaint complaint) => Note(complaint.Text);

    public ValueTask<string[]> Show() => new(state.Value.Notes);
}

/// <summary>A stateless service. Only its class says who may print a key card.</summary>
[MeshService("printer")]
public interface IPrinter
{
    ValueTask PrintPage(int number);

    ValueTask PrintCard(string room);
}

public sealed class PrinterService(Journal journal) : IPrinter
{
    public async ValueTask PrintPage(int number)
    {
        await Task.Delay(number % 2 * 20); // the next page would overtake this page if both ran at once
        journal.Write("page", $"{number}");
    }

    [Authorize(Roles = "manager")]
    public ValueTask PrintCard(string room)
    {
        journal.Write("card", room);
        return default;
    }
}
