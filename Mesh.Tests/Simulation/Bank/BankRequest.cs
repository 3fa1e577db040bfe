namespace Mesh.Tests.Simulation.Bank;

/// <summary>What a caller wants of the bank, and all that is known of it.</summary>
/// <param name="Number">Its number, which accounts note.</param>
/// <param name="Kind">What it does.</param>
/// <param name="Key">The account.</param>
/// <param name="Id">The id of all its attempts; null for a reader.</param>
internal sealed record BankRequest(int Number, BankRequestKind Kind, string Key, string? Id)
{
    /// <summary>The account that gets the money.</summary>
    public string? To { get; init; }

    public int Cents { get; init; }

    /// <summary>How long after the request its reminder is due.</summary>
    public TimeSpan RemindAfter { get; init; }

    /// <summary>When its caller was told that it has taken effect; null if it was not.</summary>
    public TimeSpan? AcknowledgedAt { get; set; }

    /// <summary>Whether its caller was told that the money does not suffice.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Whether the database has forgotten the time in which it was answered: then it may have taken effect, or not.</summary>
    public bool MayBeForgotten { get; set; }

    /// <summary>The transfers that a <see cref="BankRequestKind.Look"/> has seen, in their order.</summary>
    public int[] Seen { get; set; } = [];

    /// <summary>What happened to it.</summary>
    public List<string> Events { get; } = [];

    public override string ToString() => Kind switch
    {
        BankRequestKind.Transfer => $"#{Number} {Id}: {Cents} cents from {Key} to {To}",
        BankRequestKind.Remind => $"#{Number} {Id}: remind {Key} after {RemindAfter.TotalSeconds:0.000} s",
        BankRequestKind.Compare => $"#{Number}: read {To}, then {Key}",
        _ => $"#{Number}: read {Key}",
    };

    /// <summary>All that is known of it, one line for each event.</summary>
    public string Timeline() => string.Join(Environment.NewLine, [ToString(), .. Events.Select(line => $"  {line}")]);
}

internal enum BankRequestKind
{
    Transfer,
    Remind,
    Read,

    /// <summary>Reads which messages an account has got, and then which ones their sender has sent.</summary>
    Compare,

    /// <summary>Reads an account's balance together with its ledger.</summary>
    Audit,

    /// <summary>Asks for an account's transfers with a method that waits in the key's queue, and may share a commit.</summary>
    Look,
}
