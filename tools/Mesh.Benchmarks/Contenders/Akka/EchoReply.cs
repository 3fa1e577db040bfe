namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>The worker's reply.</summary>
internal sealed record EchoReply(byte[] Payload);
