using System.Diagnostics.Metrics;

namespace Mesh.Telemetry;

/// <summary>The labels of Mesh's metrics. Each has a bounded set of values.</summary>
internal static class Labels
{
    public const string Service = "mesh.service";
    public const string Outcome = "mesh.outcome";
    public const string Reason = "mesh.reason";
    public const string Step = "mesh.step";
    public const string Peer = "mesh.peer";
    public const string Node = "mesh.node";
    public const string State = "mesh.state";
    public const string Status = "mesh.status";
    public const string Voter = "mesh.voter";
    public const string Lag = "mesh.lag";
    public const string Plane = "mesh.plane";
    public const string Message = "mesh.message";
    public const string Topic = "mesh.topic";
    public const string Alarm = "mesh.alarm";
    public const string Instance = "mesh.instance";
    public const string Paused = "mesh.paused";

    /// <summary>OpenTelemetry's standard label: <c>transmit</c> or <c>receive</c>.</summary>
    public const string Direction = "network.io.direction";

    /// <summary>Returns the value of a label that is true or false.</summary>
    public static string Format(bool value) => value ? "true" : "false";

    /// <summary>Creates a measurement with one label.</summary>
    public static Measurement<T> Of<T>(T value, string label, string labelValue)
        where T : struct => new(value, new KeyValuePair<string, object?>(label, labelValue));

    /// <summary>Creates a measurement with two labels.</summary>
    public static Measurement<T> Of<T>(T value, string label, string labelValue, string second, string secondValue)
        where T : struct => new(value, new(label, labelValue), new(second, secondValue));

    /// <summary>Creates a measurement with three labels.</summary>
    public static Measurement<T> Of<T>(
        T value, string label, string labelValue, string second, string secondValue, string third, string thirdValue)
        where T : struct => new(value, new(label, labelValue), new(second, secondValue), new(third, thirdValue));
}
