using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Mesh.Membership;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>A ring as cells of equal size with one owner each, and the difference between two rings. Thread-safe.</summary>
internal sealed class RingCells
{
    /// <summary>Number of cells, which is also the length of the drawn circle.</summary>
    internal const int Count = 1 << Bits;

    private const int Bits = 10;

    // A ring exists until membership changes, and every page needs its cells each second.
    private static readonly ConditionalWeakTable<Ring, RingCells> Known = [];

    private readonly ImmutableArray<string> _owners;

    private RingCells(Ring ring) => _owners = [.. RingArcs.OwnersByCell(ring, Bits).Select(member => ring.Members[member].Name)];

    /// <summary>Returns the cells of a ring that has members.</summary>
    internal static RingCells Of(Ring ring) => Known.GetValue(ring, static known => new(known));

    /// <summary>Returns a node's cells, as the lengths of dashes and gaps; empty when it has none.</summary>
    internal string DashesOf(string node) => Dashes(cell => _owners[cell] == node);

    /// <summary>Returns the cells that had another owner before; empty without a previous ring.</summary>
    internal string MovedSince(RingCells? before) => before is null ? "" : Dashes(cell => _owners[cell] != before._owners[cell]);

    // An array of dashes begins with a dash; to begin with a gap, that dash has the length 0.
    private static string Dashes(Func<int, bool> isOn)
    {
        var text = new StringBuilder();
        var (from, on) = (0, true);
        for (var cell = 0; cell <= Count; cell++)
        {
            if (cell == Count || isOn(cell) != on)
            {
                text.Append(CultureInfo.InvariantCulture, $"{(text.Length > 0 ? " " : "")}{cell - from}");
                (from, on) = (cell, !on);
            }
        }

        // An odd number of lengths would repeat with dashes and gaps swapped. A single gap all around means no dashes.
        return text.ToString() is var all && all == $"0 {Count}" ? "" : on ? all : $"{all} 0";
    }
}
