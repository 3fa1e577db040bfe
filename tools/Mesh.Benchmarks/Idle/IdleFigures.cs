namespace Mesh.Benchmarks.Idle;

/// <summary>What one node of an idle cluster takes, as the mean of its nodes.</summary>
/// <param name="Processor">Percent of one processor.</param>
/// <param name="Switches">Context switches per second, over all threads.</param>
/// <param name="Megabytes">Resident memory, in 10^6 bytes.</param>
internal readonly record struct IdleFigures(double Processor, double Switches, double Megabytes);
