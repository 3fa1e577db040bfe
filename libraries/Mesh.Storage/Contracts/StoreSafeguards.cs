namespace Mesh.Storage;

/// <summary>What keeps a key's commits right. A test can switch off each, to check that its scenario then fails; configuration can't.</summary>
internal sealed record StoreSafeguards
{
    /// <summary>All of them on, as outside of tests.</summary>
    public static StoreSafeguards All { get; } = new();

    /// <summary>Only who claimed a key last may write it.</summary>
    public bool Claim { get; init; } = true;

    /// <summary>A commit follows the one that its state was read from, and takes place once.</summary>
    public bool Version { get; init; } = true;

    /// <summary>A request whose reply is stored changes nothing more.</summary>
    public bool Replies { get; init; } = true;

    /// <summary>What a commit changes is stored in one transaction.</summary>
    public bool OneTransaction { get; init; } = true;

    /// <summary>A message is known by its receiver and its id, not by its number alone, which may come again.</summary>
    public bool MessageIds { get; init; } = true;

    /// <summary>What a message or a reminder has called gets its first answer for as long as that exists.</summary>
    public bool KeptAnswers { get; init; } = true;

    /// <summary>Messages are returned in the order in which they were sent.</summary>
    public bool Order { get; init; } = true;
}
