using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Mesh.Configuration;

namespace Mesh.Primitives;

/// <summary>Reads HOCON strictly: anything that could be misread is a fault, with its line.</summary>
/// <remarks>
/// Akka's parser joins a line without a sign with the next one, reads <c>0,8</c> as 0, skips brackets that it does not expect, and never
/// ends on some texts. This one builds the same tree, whose values know their lines. It reads no includes, no <c>+=</c>, and of
/// substitutions only environment variables: <c>key = ${?NAME}</c>.
/// </remarks>
internal sealed partial class HoconParser
{
    private const int MaxDepth = 64;

    private readonly HoconSource _source;
    private readonly HoconCursor _text;
    private readonly ImmutableArray<VariableBinding>.Builder _bindings = ImmutableArray.CreateBuilder<VariableBinding>();
    private readonly HoconFaults _faults;
    private readonly HoconWords _words;
    private int _depth;

    private HoconParser(HoconSource source)
    {
        (_source, _text) = (source, new HoconCursor(source.Text));
        _faults = new HoconFaults(source.Name, _text);
        _words = new HoconWords(_text, _faults);
    }

    /// <summary>Reads a text.</summary>
    internal static HoconDocument Parse(HoconSource source) => new HoconParser(source).Run();

    private HoconDocument Run()
    {
        var root = new HoconObject();
        if (_source.Text.Contains('\0', StringComparison.Ordinal))
        {
            _faults.Add(1, "has NUL characters, which suggests an encoding such as UTF-16; save the file as UTF-8");
            return new(Config.Empty, [], _faults.All);
        }

        _text.SkipLines();
        var line = _text.Line;
        if (_text.Take('{'))
        {
            _depth++;
            ReadSection(root, [], line);
            _text.SkipLines();
            if (!_text.IsOver)
            {
                _faults.Add(_text.Line, "has text after the '}' that closes the root object");
            }
        }
        else
        {
            ReadSection(root, [], opened: null);
        }

        return new(HoconTree.ConfigOf(root), _bindings.ToImmutable(), _faults.All);
    }

    /// <summary>Reads the entries of a section, and the bracket behind them.</summary>
    /// <param name="section">Where to put them.</param>
    /// <param name="path">The section's path; null within a list.</param>
    /// <param name="opened">The line of its opening bracket; null without brackets.</param>
    private void ReadSection(HoconObject section, ImmutableArray<string>? path, int? opened)
    {
        while (true)
        {
            _text.SkipLines(commas: true);
            if (_text.IsOver)
            {
                _faults.AddIf(opened is not null, opened ?? 0, "has a '{' that is never closed");
                return;
            }

            if (_text.Current is not ('}' or ']'))
            {
                ReadEntry(section, path);
            }
            else if (_text.Next() is var bracket && bracket == '}' && opened is not null)
            {
                _depth--;
                return;
            }
            else
            {
                _faults.Add(_text.Line, $"has a '{bracket}' without a matching opening bracket");
            }
        }
    }

    private void ReadEntry(HoconObject section, ImmutableArray<string>? path)
    {
        var (line, comma) = (_text.Line, _text.NumberBeforeComma);
        if (_words.Key(isRoot: path is { IsEmpty: true }) is not { } key)
        {
            SkipEntry();
            return;
        }

        _text.SkipLines();
        var at = path?.AddRange(key);
        switch (_text.Current)
        {
            case '{' when !_text.IsOver:
                break;
            case '=' or ':':
                _text.Next();
                break;
            case '+' when _text.IsAt("+="):
                _faults.Add(_text.Line, "has a '+=', which is not supported; use '=' with the complete list");
                SkipEntry();
                return;
            case '[':
                _faults.Add(_text.Line, "has a '[' directly after a key; put '=' between the key and the list");
                SkipEntry();
                return;
            default:
                _faults.Add(line, WithoutSign(string.Join('.', key), comma));
                return;
        }

        if (ReadValue(at, inList: false) is { } value)
        {
            HoconTree.Set(section, key, value);
        }
    }

    private static string WithoutSign(string key, string? comma) => comma is not null && key is [>= '0' and <= '9', ..]
        ? $"has the number {comma},{key} with a decimal comma; use a decimal point: {comma}.{key}"
        : $"has the key {SettingsTree.Quote(key)} without a value; add '=' and a value, or start the line with '#' if it is a comment";

    /// <summary>Reads a value; null if it has a fault, or is a variable's.</summary>
    /// <param name="path">The path of its key; null within a list.</param>
    /// <param name="inList">Whether it is an entry of a list.</param>
    private HoconValue? ReadValue(ImmutableArray<string>? path, bool inList)
    {
        var signed = _text.Line;
        _text.SkipLines();
        var (line, origin) = (_text.Line, _source.Origin(_text.Line));
        var value = new HoconValue();
        if (_text.Current == '{' && !_text.IsOver)
        {
            var section = new PlacedSection(origin);
            while (_text.Current == '{')
            {
                if (!Enter())
                {
                    return null;
                }

                ReadSection(section, path, _text.Line);
                _text.SkipBlanks();
            }

            value.AppendValue(section);
            return value;
        }

        if (_text.Current == '[')
        {
            var list = new PlacedList(origin);
            while (_text.Current == '[')
            {
                if (!Enter())
                {
                    return null;
                }

                ReadList(list, _text.Line);
                _text.SkipBlanks();
            }

            value.AppendValue(list);
            return value;
        }

        if (_text.IsAt("${"))
        {
            Bind(path, origin);
            return null;
        }

        if (_words.Text(inList, signed, line) is not { } text)
        {
            SkipEntry();
            return null;
        }

        value.AppendValue(new PlacedText(text, origin));
        return value;
    }

    private void ReadList(PlacedList list, int opened)
    {
        while (true)
        {
            _text.SkipLines(commas: true);
            if (_text.IsOver)
            {
                _faults.Add(opened, "has a '[' that is never closed");
                return;
            }

            if (_text.Take(']'))
            {
                _depth--;
                return;
            }

            if (_text.Take('}'))
            {
                _faults.Add(_text.Line, "has a '}' without a matching opening bracket");
            }
            else if (ReadValue(path: null, inList: true) is { } entry)
            {
                list.Add(entry);
            }
        }
    }

    private void Bind(ImmutableArray<string>? path, string? origin)
    {
        var (line, found) = (_text.Line, _text.Reference());
        _text.SkipBlanks();
        if (WholeVariable().Match(found) is not { Success: true } match)
        {
            _faults.Add(line, $"has the unsupported substitution {found}; use ${{?NAME}} with the name of an environment variable");
        }
        else if (path is { } key && (_text.IsAtLineEnd || _text.Current is ',' or '}'))
        {
            _bindings.Add(new VariableBinding(key, match.Groups["name"].Value, origin));
            return;
        }
        else
        {
            _faults.Add(line, $"has {found} as part of a value; a substitution must be the whole value of its key");
        }

        SkipEntry();
    }

    /// <summary>Moves behind an opening bracket; false if there are too many nested ones.</summary>
    private bool Enter()
    {
        _text.Next();
        if (++_depth <= MaxDepth)
        {
            return true;
        }

        _faults.Add(_text.Line, $"has more than {MaxDepth} levels of nested brackets");
        _faults.Stop();
        return false;
    }

    /// <summary>Moves to the end of an entry that has a fault, with the brackets that it opens.</summary>
    private void SkipEntry()
    {
        var depth = 0;
        while (!_text.IsOver && (depth > 0 || (!_text.IsAtLineEnd && _text.Current is not (',' or '}' or ']'))))
        {
            if (_text.Current == '"')
            {
                _text.Quoted();
                continue;
            }

            if (_text.IsAtLineEnd)
            {
                _text.SkipLines();
                continue;
            }

            depth += _text.Next() switch { '{' or '[' => 1, '}' or ']' => -1, _ => 0 };
        }
    }

    [GeneratedRegex("""^\$\{\?(?<name>[A-Za-z_][A-Za-z0-9_]*)\}\z""")]
    private static partial Regex WholeVariable();
}
