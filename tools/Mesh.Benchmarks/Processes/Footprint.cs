using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;

namespace Mesh.Benchmarks.Processes;

/// <summary>The resources that processes use, as the system counts them.</summary>
internal static class Footprint
{
    private const int TicksPerSecond = 100; // USER_HZ, the same on every Linux that .NET runs on

    /// <summary>The processor time that these processes have used since their start, in seconds.</summary>
    internal static double ProcessorSeconds(ImmutableArray<int> processes) =>
        processes.Sum(id => Of(id, process => process.TotalProcessorTime.TotalSeconds));

    /// <summary>The processor time of a process and its children, including those that have exited, in seconds. Linux only.</summary>
    internal static double FamilySeconds(int parent)
    {
        // After the name in parentheses, the 14th and 15th field are the times of the children that have exited.
        var status = File.ReadAllText($"/proc/{parent}/stat");
        var exitedTicks = status[(status.LastIndexOf(')') + 2)..].Split(' ')[13..15]
            .Sum(ticks => double.Parse(ticks, CultureInfo.InvariantCulture));
        var children = File.ReadAllText($"/proc/{parent}/task/{parent}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return (exitedTicks / TicksPerSecond) + children.Append($"{parent}").Sum(GetScheduledSeconds);
    }

    /// <summary>The highest resident memory of a process since <see cref="ForgetPeak"/>, in bytes.</summary>
    internal static long PeakBytes(int process) => Of(process, found => found.PeakWorkingSet64);

    /// <summary>The resident memory of a process, in bytes.</summary>
    internal static long ResidentBytes(int process) => Of(process, found => found.WorkingSet64);

    /// <summary>The context switches of each thread of these processes since its start; empty on systems that don't report them.</summary>
    internal static Dictionary<string, long> ContextSwitches(ImmutableArray<int> processes) => !OperatingSystem.IsLinux() ? [] : processes
        .SelectMany(process => Directory.EnumerateDirectories($"/proc/{process}/task"))
        .ToDictionary(thread => thread, SwitchesOf);

    /// <summary>How many there were between two readings. Those of threads that ended in between are missing.</summary>
    internal static long Between(Dictionary<string, long> before, Dictionary<string, long> after) =>
        after.Sum(thread => Math.Max(0, thread.Value - before.GetValueOrDefault(thread.Key)));

    /// <summary>Resets the peak of a process. Where the system can't do this, the peak is that since the process's start.</summary>
    internal static void ForgetPeak(int process)
    {
        if (OperatingSystem.IsLinux())
        {
            File.WriteAllText($"/proc/{process}/clear_refs", "5");
        }
    }

    /// <summary>
    /// The processor time that the whole machine has used or that its host has withheld, in seconds; 0 where the system can't
    /// tell.
    /// </summary>
    internal static double MachineSeconds()
    {
        if (!OperatingSystem.IsLinux())
        {
            return 0;
        }

        // user nice system idle iowait irq softirq steal guest…: user includes the time of guests
        var ticks = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9];
        return ticks.Where((_, at) => at is not (3 or 4)).Sum(tick => double.Parse(tick, CultureInfo.InvariantCulture))
            / TicksPerSecond;
    }

    /// <summary>Reads nanoseconds, because ticks are too coarse for a sum over a hundred processes.</summary>
    private static double GetScheduledSeconds(string process)
    {
        try
        {
            return double.Parse(File.ReadAllText($"/proc/{process}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1e9;
        }
        catch (IOException)
        {
            return 0; // it has just exited
        }
    }

    private static long SwitchesOf(string thread)
    {
        try
        {
            return File.ReadLines(Path.Combine(thread, "status"))
                .Where(line => line.Contains("ctxt_switches", StringComparison.Ordinal))
                .Sum(line => long.Parse(line.Split(':')[1], CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            return 0; // it has just ended
        }
    }

    private static T Of<T>(int id, Func<Process, T> read)
    {
        using var process = Process.GetProcessById(id);
        return read(process);
    }
}
