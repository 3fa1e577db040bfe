using System.Text.Json.Serialization;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>A service with indexes and two collections.</summary>
[MeshService("ticket")]
[AllowHttpQueries]
public interface ITicket
{
    ValueTask Save(Ticket ticket);

    ValueTask AddNotes(int count, string text);

    ValueTask Tag(string name);

    /// <summary>Returns the count that the collection of notes reports, and the notes themselves.</summary>
    [ReadOnly]
    ValueTask<TicketNotes> Notes(int limit = 100);
}

public enum TicketStatus
{
    Open,
    Closed,
}

public sealed record Ticket
{
    [Indexed]
    public TicketStatus Status { get; init; }

    [Indexed]
    public int Cents { get; init; }

    [Indexed]
    public string? Owner { get; init; }

    [Indexed]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Due { get; init; }

    public string Title { get; init; } = "";
}

public sealed record TicketNotes(long Count, IReadOnlyList<string> Latest);

public sealed class TicketService(
    IState<Ticket> state, [MeshCollection("notes")] IStateMap<int, string> notes, [MeshCollection("tags")] IStateMap<string, bool> tags) : ITicket
{
    /// <summary>Stores four tickets, whose order by key differs from their order by cents.</summary>
    public static async Task SeedAsync(IMesh mesh)
    {
        await mesh.Get<ITicket>("acme/1").Save(new() { Status = TicketStatus.Open, Cents = 300, Owner = "anna b" });
        await mesh.Get<ITicket>("acme/2").Save(new() { Status = TicketStatus.Closed, Cents = 100, Owner = "42", Due = DateTimeOffset.UnixEpoch });
        await mesh.Get<ITicket>("acme/3").Save(new() { Status = TicketStatus.Open, Cents = 200 });
        await mesh.Get<ITicket>("globex/1").Save(new() { Status = TicketStatus.Open, Cents = 50, Owner = "anton" });
    }

    public ValueTask Save(Ticket ticket)
    {
        state.Value = ticket;
        return default;
    }

    public async ValueTask AddNotes(int count, string text)
    {
        var first = (int)await notes.CountAsync() + 1;
        for (var number = first; number < first + count; number++)
        {
            notes.Set(number, $"{text}{number}");
        }
    }

    public ValueTask Tag(string name)
    {
        tags.Set(name, true);
        return default;
    }

    public async ValueTask<TicketNotes> Notes(int limit) => new(await notes.CountAsync(), await notes.Values(descending: true, limit: limit).ToListAsync());
}
