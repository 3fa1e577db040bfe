namespace Mesh.Storage;

/// <summary>Special values of a key's wake time. They are part of the stored format.</summary>
/// <remarks>
/// A key that is kept active is always due, so the existing index finds it. Searches for due work begin after that time, and a separate,
/// less frequent search finds these keys.
/// </remarks>
internal static class KeyWake
{
    /// <summary>The wake time of a key that is kept active. The key's owner watches its reminders in memory.</summary>
    public static readonly DateTimeOffset KeptActive = new(1, 1, 2, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The earliest wake time of any other key.</summary>
    public static readonly DateTimeOffset Earliest = KeptActive.AddDays(1);

    /// <summary>The time at which a search for keys that are kept active ends.</summary>
    public static readonly DateTimeOffset BeforeEarliest = Earliest.AddMilliseconds(-1);
}
