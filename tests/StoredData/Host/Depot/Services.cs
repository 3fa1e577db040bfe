using Mesh;

namespace StoredData.Depot;

/// <summary>Each letter takes a stamp from the tenant's stock.</summary>
public sealed class MailChannel(IState<Notes> state, IMesh mesh, IMeshContext<Caller> caller) : IChannel
{
    public async ValueTask Send(string text)
    {
        var stamps = await mesh.Get<IStock>($"{caller.Value.Tenant}/stamps").Take(1);
        state.Value = state.Value.Add($"letter from {caller.Value.User}: {text}; {stamps} stamps left");
    }

    public ValueTask<Notes> Show() => new(state.Value);
}

public sealed class PagerChannel(IState<Notes> state, IMeshContext<Caller> caller) : IChannel
{
    public ValueTask Send(string text)
    {
        state.Value = state.Value.Add($"page from {caller.GetUser()}: {text}");
        return default;
    }

    public ValueTask<Notes> Show() => new(state.Value);
}

public sealed class OfficeService(IState<Notes> state, IEvents events, IMeshContext<Caller> caller) : IOffice
{
    public ValueTask File(MeshEvent<Notice> notice)
    {
        state.Value = state.Value.Add($"{notice.Key} {notice.Value.Text} {caller.GetUser()}");
        return default;
    }

    public ValueTask Recall(Guid supplier)
    {
        events.Publish($"{supplier}", new Recall(supplier));
        return default;
    }

    public ValueTask<Notes> Show() => new(state.Value);
}

public sealed class QuoteService(IState<Quote> state) : IQuote
{
    public ValueTask<Quote> Show() => new(state.Value);
}

public sealed class PatrolService(IState<Notes> state, IReminders<IPatrol> reminders, IMeshContext<Caller> caller) : IPatrol
{
    public ValueTask Walk(string round)
    {
        var line = $"{round} {caller.GetUser()}";
        state.Value = state.Value.Add(line);
        if (round != "new year" && state.Value.Lines.Count(other => other == line) == 3)
        {
            reminders.Cancel(round);
        }

        return default;
    }

    public ValueTask<Notes> Show() => new(state.Value);

    public ValueTask<Dictionary<string, DateTimeOffset>> Schedule() =>
        new(reminders.All.ToDictionary(reminder => reminder.Key, reminder => reminder.Value.ToUniversalTime()));
}
