using System.Text;
using Mesh.Node.Cli;

namespace Mesh.Tests.Node;

public sealed class LossyWriterTests : IDisposable
{
    private readonly Disk _disk = new();
    private readonly LossyWriter _writer;

    public LossyWriterTests() => _writer = new LossyWriter(_disk);

    public void Dispose()
    {
        _writer.Dispose();
        _disk.Dispose();
    }

    [Fact]
    public async Task WhatAFullDiskDoesNotTakeIsDroppedAndCountedAndToldOnce()
    {
        _writer.WriteLine("one");
        _disk.IsFull = true;
        _writer.WriteLine("two");
        await _writer.WriteLineAsync("three");
        _writer.Write("four\nfive\n".AsSpan());
        _writer.Write("no line".ToCharArray());
        await _writer.FlushAsync();
        Assert.Equal(4, _writer.Dropped);

        _disk.IsFull = false;
        _writer.WriteLine("six");
        _writer.WriteLine("seven");

        Assert.Matches(@"\Aone\nOutput lost: 4 lines .*: No space left\nsix\nseven\n\z", _disk.Text);
    }

    [Fact]
    public void AmongLinesOfJsonItIsToldAsOne()
    {
        _disk.IsFull = true;
        _writer.WriteLine("{}");
        _disk.IsFull = false;
        _writer.WriteLine("{}");

        var lines = _disk.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => System.Text.Json.Nodes.JsonNode.Parse(line)!).ToArray();
        Assert.Equal(2, lines.Length);
        Assert.Matches("^Output lost: 1 line .*: No space left$", $"{lines[0]["message"]}");
    }

    [Fact]
    public void AnythingButTheMediumIsNotItsConcern()
    {
        _disk.Fault = new InvalidOperationException();
        _disk.IsFull = true;

        Assert.Throws<InvalidOperationException>(() => _writer.WriteLine("one"));
    }

    private sealed class Disk : TextWriter
    {
        private readonly StringBuilder _text = new();

        public bool IsFull { get; set; }

        public Exception Fault { get; set; } = new IOException("No space left");

        public string Text => _text.ToString();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => _text.Append(IsFull ? throw Fault : value);

        public override void Flush()
        {
            if (IsFull)
            {
                throw Fault;
            }
        }
    }
}
