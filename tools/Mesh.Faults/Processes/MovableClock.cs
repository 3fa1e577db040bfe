using System.Diagnostics;
using Mesh.Faults.Records;

namespace Mesh.Faults.Processes;

/// <summary>
/// The clocks of one node's machine. The wall clock can be moved, and the monotonic clock stands still while the machine is paused.
/// </summary>
/// <remarks>
/// The wall clock is right after a pause, as if the host had corrected it. Otherwise the nodes' wall clocks would soon differ by more than
/// 3 seconds, beyond which Mesh does not keep the order of a moving key's messages.
/// </remarks>
internal sealed class MovableClock
{
    private readonly string _shim;
    private readonly string _file;
    private TimeSpan _ahead;
    private TimeSpan _paused;
    private long _stoppedAt;

    private MovableClock(string shim, string file)
    {
        (_shim, _file) = (shim, file);
        Write();
    }

    /// <summary>Whether this machine has the compiler for it.</summary>
    internal static bool CanBeMade => File.Exists("/usr/bin/gcc");

    /// <summary>Makes the clocks of some machines, numbered from 0.</summary>
    /// <param name="folder">The folder for the files that they need.</param>
    /// <param name="count">How many.</param>
    internal static async Task<MovableClock[]> MakeAsync(string folder, int count = 1)
    {
        var shim = Path.Combine(folder, "clock-shim.so");
        var source = Path.Combine(AppContext.BaseDirectory, "clock-shim.c");
        using var compiler = Process.Start("gcc", ["-O2", "-shared", "-fPIC", "-o", shim, source, "-ldl"]);
        await compiler.WaitForExitAsync().ConfigureAwait(false);
        return [.. Enumerable.Range(0, count).Select(number => new MovableClock(shim, Path.Combine(folder, $"clock-{number}")))];
    }

    /// <summary>Lets a process read this clock.</summary>
    internal void Apply(IDictionary<string, string?> environment) =>
        (environment["LD_PRELOAD"], environment["MESH_FAULTS_CLOCK"]) = (_shim, _file);

    /// <summary>Sets how far the wall clock is ahead of the right time.</summary>
    internal void Move(TimeSpan ahead)
    {
        _ahead = ahead;
        Write();
    }

    /// <summary>Stops the monotonic clock. No process may read that clock until it continues.</summary>
    internal void Stop() => _stoppedAt = Monotonic.Now;

    /// <summary>Lets the monotonic clock continue from where it stopped.</summary>
    internal void Continue()
    {
        _paused += Monotonic.Duration(Monotonic.Now - _stoppedAt);
        Write();
    }

    /// <summary>Writes the file in place: processes have mapped it, and would not see another one of its name.</summary>
    private void Write()
    {
        using var file = new FileStream(_file, FileMode.OpenOrCreate, FileAccess.Write);
        file.Write([.. BitConverter.GetBytes(_ahead.Nanoseconds()), .. BitConverter.GetBytes(_paused.Nanoseconds())]);
    }
}
